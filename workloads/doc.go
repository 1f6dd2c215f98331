// Package workloads generates load: which requests clients send, and when.
//
// The checks rely on these rules, which the package's tests verify while members are killed:
//
//  1. Values are unique. A value such as <run>.<worker>.<n> identifies the request that wrote it, and the elements of lists are decimal
//     numbers that only one worker uses. The value of a failed or unknown request is never used again. The balances of Bank are the only
//     exception.
//  2. A request whose condition fails reads instead. A compare-and-swap returns the current value, and a guarded transaction reads all
//     compared keys in its else branch.
//  3. Requests are valid, so no transaction puts a key twice. The store only refuses what is part of the test: an expired lease, a compacted
//     revision, or a lost leadership. API adds a missing key, a future revision, and a lease that already exists. Edges follows none
//     of these rules.
//  4. Each workload has its own prefix, so that several can run at the same time.
//  5. A worker has one request at a time. After an unknown outcome, it keeps what it knew before, and gives up the locks, leases, and
//     leaderships that it may have lost. With the operation persist, it first goes on for a while as if nothing had happened.
//  6. Keys are replaced, so that the history of no key grows without limit. Register, Append, and WR do that after Params.OpsPerKey
//     operations, and Set after 300 additions.
//
// # Only real work counts
//
//   - A software transaction is one operation, from its first read until it commits, within one --timeout. The line "conflicts" shows its
//     lost attempts. A single compare-and-swap that loses is an answered operation; the result warns if most operations lost.
//   - The result warns if most reads found no key. "yield" in "verdict.json" has all these counts.
//   - Values are pseudo-random, with 64 different characters, so compression saves at most a quarter. --compressible fills them up with one
//     letter instead, as simulations do for all workloads but the benchmarks.
//
// # Benchmarks
//
// In the workload "records", a "read-modify-write" counts as one write. A store without transactions gets its keys by plain writes. A
// record is one value, and an update replaces it without reading it.
//
// The workloads whose keys begin with "b/" are benchmarks. Whitewater writes the keys that they read before the load starts. It makes keys
// and values longer than their minimum size if they wouldn't be unique otherwise.
//
// # A list of requests
//
// The load ends when all requests have returned and all faults are healed. If "load.duration" is over before every request was sent, the
// run can't pass. Whitewater then reads every key and every change at each member, as in any other run.
//
// The usual checks judge the run, with two differences. The check "activity" only asks that one request succeeded and that every fault took
// effect. The checks "bank", "set", and "transactions" are skipped, because they rely on values that their workloads compute from earlier
// answers.
//
// Beside a list, "load.workload" and "load.mix" send nothing. A shrunk scenario keeps them to say where its requests came from, because
// findings are told apart by the optional operations that they need. The workload "auth" also turns on authentication. The rate and the
// number of clients are ignored. A list can't be combined with "load.stages", "load.mixes", "load.total", "load.keys", "load.give-up",
// "faults.overtime", --generators, or --endpoints.
//
// # Further details
//
// The sections below say what each workload sends. testdata/golden.txt shows the first operations of three clients for each workload.
//
// # register
//
// Clients use independent keys "r0", "r1", and so on, of which "keys.live" are in use at a time. A new key replaces an old one after
// "keys.ops-per-key" operations. The operations are "read", "write", "cas", and the optional "delete". A compare-and-swap expects the value
// that its client last saw. If the client hasn't seen a value yet, it reads the key instead. A client that was added during the load
// expects what any client saw last.
//
// # kv
//
// This workload does everything that the store can do with keys, on a few keys that are checked together. It reads ranges and prefixes,
// with limits, as counts, or as keys only. It also sends serializable reads, and reads of past revisions, some of which are compacted. It
// deletes ranges, and sends transactions of one to four keys, some of them nested, with conditions on the value, the version, and the
// create and mod revisions. Clients attach leases to keys, and then revoke them or let them expire. Compactions keep the last 100
// revisions.
//
// # append, wr
//
// These are the transactions that Jepsen's checker Elle defines. In "append", each key holds a list of decimal numbers, separated by
// spaces. A transaction only writes if all keys that it writes still have the mod revisions that its client last saw. Otherwise, it reads
// all of its keys. In "wr", transactions write unique values without any condition.
//
// # bank
//
// One transaction creates the accounts "bank/0", "bank/1", and so on, with a balance of 100 each. A transfer only takes place if both
// accounts are unchanged since its client last saw them. A read gets all accounts with one range. The total must never change, and no
// balance may be negative.
//
// # set
//
// This workload keeps two sets. The first is a list in the key "set/all", to which a client adds an element if the key's mod revision is
// unchanged. After 300 additions, clients move on to "set/all/1", and so on. The second set has a key "set/e/<n>" for each element, which
// clients add without a condition. Range reads usually get the last 200 of these keys, and sometimes all of them.
//
// # watch
//
// Clients send puts, deletes, range deletes, transactions, and compactions, while ten different watches are open on every member. A watch
// covers a key, a prefix, a range, or everything from a key on. Some watches ask for previous key-values, progress notifications, or
// fragments, and some filter out puts or deletes. They start at the current revision, at revision 1, in the past, or in the future.
//
// # watch-many
//
// Each member has a watch for each of 200 keys, from revision 1. All watches of a member share one stream, as those of an etcd client do.
// If the client reads slowly, the member has to hold back the events of many watches at once.
//
// # lease, discovery
//
// A client takes a lease and puts a key under it. It renews the lease three times per time to live, up to 20 times in all. The client then
// does one of three things: it revokes the lease, it deletes the key ("leave", only in "discovery"), or it acts as if it had crashed. In
// the last case, it lets the lease expire and watches until the key is gone. Every third client only reads.
//
// # lock, lock-set, lock-etcd-set
//
//   - In "lock", a client takes a lease and a lock, holds the lock, releases it, and revokes the lease. With "outlast" in the mix, a holder
//     renews its lease until the leases of the waiting clients have expired. With "persist", it does the same, and a client that gives up
//     waiting keeps its lease, as a program with one session would. That client then looks whether its key is still in line.
//   - In "lock-set", clients read and write a list under a lock, without fencing. This is unsafe by design: additions are lost if a member
//     is paused for longer than the lease lasts. The workload shows that Whitewater notices lost updates.
//   - In "lock-etcd-set", a client writes in a transaction that checks the lock's key. The operation "fenced" checks the key's create
//     revision, which is safe. The optional operation "exists" only checks that the key exists, and uses its lease again. That is unsafe if
//     a late write arrives while the same client holds the lock the next time.
//
// # election
//
// Clients campaign, and the winner proclaims one to three times. The winner then resigns, or revokes its lease. With "outlast" in the mix,
// it renews its lease until the leases of the other candidates have expired. "persist" works as it does in "lock". With "observe", it
// resigns and waits for the next leader. Every fourth client only asks who leads.
//
// # kubernetes
//
// Clients send what a Kubernetes API server sends. They create an object only if it doesn't exist, and change or delete it only if it is as
// they last saw it. They list objects in pages, and read every page at the revision of the first one. Kubernetes events are keys under a
// lease, which twenty of them share. Each compaction goes to the revision that was the newest at the previous compaction. On every member,
// two watches with progress notifications follow the objects and the events.
//
// Kubernetes relies on these guarantees:
//
//   - No update is lost, and no read is stale ("linearizable", "durable").
//   - All pages of a list show one state of the store ("linearizable").
//   - Watches deliver every change once and in order, and before any progress notification that covers it ("watch").
//   - Resource versions (revisions) never go back, and are never used twice ("revisions").
//   - Events don't disappear before their lease expires ("lease").
//
// The scenario "kubernetes-chaos" runs this workload under faults. It finds 18089 (https://github.com/etcd-io/etcd/issues/18089) in etcd
// 3.5.12 and 15220 (https://github.com/etcd-io/etcd/issues/15220) in 3.5.7, usually in the first run.
//
// # api
//
// This workload uses every option of etcd's requests for keys and leases, on eight keys that are checked together. It sends:
//
//   - ranges in every sort order, filtered by mod and create revisions, at past and future revisions, and streamed in parts (since etcd
//     3.7)
//   - puts that keep the value, the lease, or both
//   - transactions with any of these requests, also nested, with conditions on single keys and on ranges
//   - transactions that put a key and then delete it
//   - read-only transactions, including empty ones, which a member answers without asking the others
//   - leases with chosen IDs, which all clients use, renew, and revoke
//   - compactions to the newest revision, and to earlier, already compacted, and future ones, with and without waiting for the removal
//   - requests for the lists of leases and members, and for the hash at a revision
//
// # mixed
//
// This workload runs the others at the same time, except for "lock-set", "auth", "api", "edges", "kubernetes", "watch-many", and the
// benchmarks. The compactions of "api" would cancel most watches, and make most reads of the past fail. Half of the clients choose each
// operation from the open workloads, by the weights of the mix. The other clients are divided among the closed workloads.
//
// # auth
//
// The members require authentication, with simple tokens or JSON Web Tokens ("target.auth-token"). Three users read, write, delete, watch,
// and run transactions in four areas, from "auth/0/" to "auth/3/". No user may ever use "auth/0/". At first, one user may only write an
// area, and another may only read one. During the load, an administrator changes what the users may do:
//
//   - It grants and revokes permissions to read, to write, or both. A permission covers a key, a part of an area, an area, or all keys from
//     there on.
//   - It changes passwords and the roles of users, and it deletes users and roles and creates them again.
//
// Some requests must be refused. They use an old password, or a lease whose key the user may not write, or they ask for any of the changes
// and lists that only the superuser may ask for, such as turning authentication off, or removing a member (one that doesn't exist). The
// superuser also lists users, roles, and permissions. If the outcome of a change is unknown, the change may still take effect at any time,
// so the workload goes on with new users and roles.
//
// The optional operation "divide" is a transaction that writes a permitted key and reads a forbidden one.
//
// # edges
//
// This workload calls every method of etcd's API, with fields at their edges: zero, negative, largest, empty, longest, and repeated. It
// draws them from the API's own description, so no field is forgotten. Its clients never clean up after an error. Between the calls, they
// list everything that a member can list, and the check "lists" compares those lists.
//
// Its operations send:
//
//   - "call": any request.
//   - "read": a request that changes nothing.
//   - "list": the requests that list everything.
//   - "fatal" (optional): any request, including those that crash etcd 3.7.
//
// It never names one of the real members in a change of the members.
package workloads
