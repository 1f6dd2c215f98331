// Package target launches stores that a file describes: how a member is started, when it is ready, and what the store guarantees.
// Package scenarios reads the file, and docs/STORES.md explains it.
//
// docs/reference/target-files.md has the steps and time limits of starting a cluster, and of changing its members.
package target
