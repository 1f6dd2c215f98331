// Package gotest writes a list of requests as a Go test that needs nothing of Whitewater. The test expects what a correct store answers, so it
// fails as long as the store has the bug, and passes after a fix.
//
// For etcd, the test uses etcd's client. For a target file, it sends the lines of the client protocol.
//
// Whitewater writes no test if the list involves users and permissions, locks, elections, or leases that expire. For a store with a client
// program, it also writes none if the list involves watches or revisions. The output then says why there is no test.
package gotest
