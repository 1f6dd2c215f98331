// Package etcd is the driver for etcd: the server built into this binary, or any etcd program from 3.4 on.
//
// Members are processes on any machine. Where possible, they listen on Unix sockets in their own folders. Members call
// each other through forward proxies (HTTP_PROXY), which know the caller, and clients have a link to each member. Both
// can be cut.
//
// # Proxies in front of members
//
// With --front, each member gets a proxy of its own, which knows no other member. So an answer still comes from the member that the client
// chose, and all checks apply. The load and its watches use the proxies, with any client. Final reads, the faults' probes, and the watches
// that record the members' history bypass them. Random faults hit a proxy every second time, if proxies can have them.
//
// Known properties of the gRPC proxy are not reported: serializable reads may be older than earlier ones, because they come from a cache,
// and progress notifications that a watch requests are ignored.
//
// # Starting from a snapshot
//
// A rehearsal is as strict as a real restore:
//
//   - A snapshot from "etcdctl snapshot save": its checksum must match.
//   - A copy of "member/snap/db", which has no checksum: it's accepted with a warning, because a real restore needs --skip-hash-check.
//   - A file that ends with neither a whole page nor a whole checksum: it's refused as damaged (exit code 5).
//   - zip (k3s, RKE2), or gzip, zlib, or LZW (Gardener): it's unpacked into the run's directory, checked like any other, and removed once
//     the members have started.
//
// The format is recognized by the content, not by the name. A zip archive must contain exactly one snapshot, and its other files are
// ignored. Gardener's delta snapshots aren't supported.
//
// Before anything is unpacked, Whitewater reads the size of the database from its first pages, and refuses the archive if the disk has no
// room for one copy per member and one more. It also stops if an archive turns out to be more than 64 MiB larger than it stated.
//
// With --binary, the snapshot is restored by the "etcdutl" in the same directory ("etcdctl" for 3.4). If there is none, Whitewater builds
// the tool of the nearest release, such as 3.5.21 for "3.5.21-k3s1". The same goes for --fill and the fault "restore".
//
// # What changes in copied data
//
// etcd writes a request to its log before it decides whether to refuse it, for example for lack of permission or because of an alarm. A
// member that was behind must make the same decisions in the copy as the others did in the original. Whitewater therefore only changes the
// files in ways that can't affect those decisions. It makes all other changes with ordinary requests after the members have started, so
// they come after all existing entries in the log.
package etcd
