// Package clients lets client programs in any language send a run's operations. docs/CLIENTS.md describes the protocol.
//
// The client's connections pass through a proxy, so the client can't see that a member has refused one. If an outcome is unknown, and the
// member accepted none of the connections that the client made for the request, Whitewater itself records that the request wasn't sent.
//
// Each of the load's clients gets a process of its own, up to 128 or --conns, and a request that has timed out holds its client until the
// program answers.
//
// On Linux, any processes that the program starts end with it. Of its standard error, only the beginning and the end are kept beyond
// 16 MiB.
//
// The large write before a random kill goes through the program, unless the store has a built-in client.
//
// # The member that answered
//
// A client may send a request to another member than its own, such as the leader. Whitewater sees that on the connections to "members", and
// its reports name the member that answered. If the client asks several members one after the other, that is the last one. If a process has
// several requests open with different members, a report names all that are possible, as in "n1 or n3".
//
// # Revisions
//
// Before the load, Whitewater reads the key "whitewater-revision". If the answer has no "rev", Whitewater writes that key. The history then
// counts revisions so that the load's first write is number 2, as in an empty etcd. If that differs from the store's own numbers, the
// report shows the difference as "revision offset".
//
// # Reads of a member's own state
//
// At the end of a run, Whitewater reads every key with "local-read" at every member. A member may be behind, so a read is repeated until it
// agrees with an ordinary read. If the member still has another value after the time to recover, which is at least 30 s, the check
// "durable" reports that the members disagree.
//
// # Watches
//
// Whitewater keeps a watch of all keys open at each member in every run. The workloads "watch" and "watch-many" open more.
//
// # Mistakes of a program
//
//   - If the program exits by itself, its operations are unknown if they were open, and fail until Whitewater has started it again after
//     0.1 s. The check "client" fails.
//   - If the program doesn't answer in time, its operations are unknown. The check "client" notes late answers, and fails if the program
//     doesn't exit at the end of its input.
//   - If the program writes a line that isn't an answer, its operations aren't affected. The check "client" fails.
//   - If the program answers a request twice, its operations can't be held against the store, so violations become unknown. The check
//     "client" fails.
//
// The check "client" also compares the client's answers with what the client really sent. If the client called a write failed that took
// effect, or made up a value, the verdict names the client as the suspect. That needs the members' logs, which Whitewater can only read for
// etcd. For other stores, the verdict says that the client or the store is wrong.
//
// If a client answers any reads itself, for example from a cache, none of its reads count for the other checks. The reads of Whitewater's
// own client still count. If the store passes, the verdict names the client.
//
// These checks have limits. With --direct, there are no proxies, so Whitewater can't recognize answers from a cache. It also misses some of
// them if a process has several requests at a time, or other traffic such as lease renewals. If such an answer could be the reason for a
// violation, the check is UNKNOWN.
package clients
