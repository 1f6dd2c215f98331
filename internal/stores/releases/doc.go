// Package releases provides any etcd release from 3.4.0 on by its version. It builds the programs from the Go module proxy
// when they are first needed, and keeps them in the user's cache folder.
//
// etcd's Go module has no tags before 3.5, so this package keeps a list of the commits of 3.4 releases. Some releases are missing from that
// list.
package releases
