// Package client checks the client program that sent the load, so that the store is not blamed for its mistakes.
//
// docs/CHECKING.md has the rules and limits.
//
// The other checks judge the store by the requests that it really received; see [Asked].
package client
