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
package etcd
