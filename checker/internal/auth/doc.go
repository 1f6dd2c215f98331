// Package auth checks that users can do what they are permitted to do, and nothing else.
//
// docs/CHECKING.md has the rules and limits.
//
// The rules are those of etcd's "Role-based access control", and of its auth/store.go.
package auth
