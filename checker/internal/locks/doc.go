// Package locks checks the locks and elections that clients contend for.
//
// docs/CHECKING.md has the rules and limits.
//
// # lock
//
// The rules are those of etcd's concurrency/mutex.go.
//
// # election
//
// The answer to a campaign has the revision at which the campaign began, not the one at which it was won, so the check doesn't use that
// revision.
package locks
