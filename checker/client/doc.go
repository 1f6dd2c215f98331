// Package client checks the client program that sent the load, so that the store is not blamed for its mistakes.
//
// The other checks judge the store by the requests that it really received; see [Asked].
//
// A write was "repeated" if the members' logs have it as separate requests, or if its value was written several times. A program may send a
// put as a transaction, and may retry that transaction if its conditions weren't met. An answer is the program's own if nothing was sent or
// received between its call and its return.
package client
