package scenarios

// table lists all fields of a scenario file, bound to s. Parser, schema, and documentation use it.
func table(s *Scenario, n Names) object {
	return object{
		{"version", "version of the scenario format", versionField{&s.Version}},
		{"name", "name of the scenario; default: the file's name", text{&s.Name}},
		{"doc", "what the scenario is for", text{&s.Doc}},
		{"expect", "expected result; with violation, the run passes only if a violation is found", choice{&s.Expect, []string{Pass, Violation}}},
		{"seed", "seed for everything random; 0 = choose one when the run starts", seed(&s.Seed)},
		{"target", "the system under test", targetTable(&s.Target, n)},
		{"sites", "places of members and clients, such as data centers, with the latencies between them (docs/SCENARIOS.md#sites)", sites(&s.Sites)},
		{"load", "the load that clients generate", loadTable(&s.Load, n)},
		{"faults", "faults to inject during the load", faultsTable(&s.Faults, n)},
		{"timing", "how a simulation disturbs timing (docs/CAUSES.md); default: as the seed chooses", timingTable(&s.Timing)},
		{"checks", "checks to run; default: all", wordList{&s.Checks, "check", n.Checks}},
		{"checker", "limits and inputs of the checks", object{
			{"timeout", "time limit for each check; a check that reaches it is unknown, never passed", duration(&s.Checker.Timeout)},
			{"memory", "memory limit for all checks together; a check that reaches it is unknown, never passed", size(&s.Checker.Memory)},
			{"strict", "turn off the excuses that rest on a guess, and count known bugs of the tested release as violations", boolean{&s.Checker.Strict}},
			{"lifetimes", "count leases that expire early as violations, even if a fault changed the leader's clock", boolean{&s.Checker.Lifetimes}},
			{"power-cuts", "record what members do to their files, and check what a power cut at any moment would have left (docs/CHECKING.md#power-cuts; Linux)", boolean{&s.Checker.PowerCuts}},
			{"leaks", "in a simulation, count the members' goroutines, files, and memory, and report what keeps growing (docs/CHECKING.md#leaks)", optional{boolean{&s.Checker.Leaks}, s.Checker.Leaks}},
			{"evidence", "let checks use the members' own files, such as their logs", boolean{&s.Checker.Evidence}},
		}},
		{"abort", "when to stop the load early; the cluster is still healed, read, and checked", object{
			{"on", "violation = stop the load when a check finds a violation during the run", choice{&s.Abort.On, []string{Violation}}},
			{"grace", "keep the load running this long after a violation", duration(&s.Abort.Grace)},
			{"claims", "stop the load when a claim about operations is missed", boolean{&s.Abort.Claims}},
		}},
		{"claims", "claims about the measurements; each is met, missed, or inconclusive", claims{&s.Claims}},
		{"hunt", "how a hunt uses this as a seed file (docs/HUNT.md#seed-files); other commands ignore this", huntingTable(&s.Hunt)},
	}
}

func targetTable(t *Target, n Names) object {
	return object{
		{"name", "store to test: a driver, or the path of a target file (docs/STORES.md)", targetName{choice{&t.Name, n.Targets}}},
		{"binary", "path of the server binary; default: the built-in one. A simulation takes the directory of a checkout, and with a target file also a version: `v2.10.22`, or `MODULE@VERSION` for a library", text{&t.Binary}},
		{"etcd", "etcd release to test, from 3.4.0 on; built from source when it is first used", vetted{text{&t.Etcd}, n.Release}},
		{"upgrades", "further etcd releases, to which the fault `upgrade` upgrades the members, one after the other; a release of an earlier minor version is for `downgrade`", vetted{textList{&t.Upgrades}, n.Release}},
		{"from", "start from a snapshot (plain, zip, gzip, zlib, or LZW), or from the data directories of all voting members (docs/REHEARSALS.md)", textList{&t.From}},
		{"reveal", "allow keys and values of that data in the run's directory: whole logs, the output of commands, and the members' data", optional{boolean{&t.Reveal}, t.Reveal}},
		{"version", "version that the members must report: 3.7.3, or 3.7 for any 3.7 release", text{&t.Version}},
		{"nodes", "number of members: 1 to 9", integer(&t.Nodes)},
		{"args", "extra server flags, without their dashes; with a target file, values for its `settings`", texts{&t.Args}},
		{"variables", "initial values for integer variables in the code of a simulated server, such as { wal.SegmentSizeBytes: 16384 } (docs/SIMULATION.md#limits-that-have-no-flag)", numbers{&t.Variables}},
		{"heartbeat-interval", "time between the leader's heartbeats; 0 = the server's default", duration(&t.Heartbeat)},
		{"election-timeout", "time without a heartbeat before a member starts an election; 0 = the server's default. With a target file, it replaces the file's `election-timeout` and doesn't change the server", duration(&t.Election)},
		{"snapshot-count", "number of log entries between snapshots; 0 = the server's default", integer(&t.SnapshotCount)},
		{"vary", "choose etcd's settings for snapshots, compactions, elections, the database, logs, tokens, and features at random, from the seed; the report shows them. Releases that have no flag for one of them get a configuration file, unless there are `args` or `tls`. With a target file, choose among its `settings`", boolean{&t.Vary}},
		{"tls", "encrypt client and peer traffic, with temporary certificates", boolean{&t.TLS}},
		{"auth-token", "make members require logins, with this kind of tokens; default: only for the workload auth", choice{&t.AuthToken, []string{"simple", "jwt"}}},
		{"unsafe-no-fsync", "let members acknowledge writes before they are on disk", boolean{&t.UnsafeNoFsync}},
		{"assertions", "make members check their own invariants (ETCD_VERIFY=all, etcd 3.5 and later); reads become much slower", boolean{&t.Assertions}},
		{"client", "client that sends the operations: a name from `whitewater list clients`, or a command (docs/CLIENTS.md); default: Whitewater's own", text{&t.Client}},
		{"front", "etcd's own proxies between clients and members, one for each member (docs/CLIENTS.md)", choice{&t.Front, []string{"grpc-proxy", "gateway", noFront}}},
		{"net", "give each member of a target file's store a network of its own, so that links between members can be cut and delayed (Linux)", boolean{&t.Net}},
		{"file-system", "file system whose rules decide what a power failure leaves; posix allows anything that the standard does (docs/FAULTS.md)", optional{choice{&t.FileSystem, []string{"ext4", "xfs", "posix"}}, t.FileSystem != ""}},
		{"direct", "connect directly, without proxies, for benchmarks; network faults are not possible then", boolean{&t.Direct}},
	}
}

func loadTable(l *Load, n Names) object {
	return object{
		{"workload", "one or more workloads; they run at the same time, each with its own keys", wordList{&l.Workloads, "workload", n.Workloads}},
		{"requests", "requests to send as they are written, in place of those of the workloads (docs/WORKLOADS.md#a-list-of-requests)", requests(&l.Requests)},
		{"mix", "relative weights of the operation types, such as { read: 60, write: 30, cas: 10 }", weights{&l.Mix}},
		{"mixes", "changes of the mix during the measured load, in order of time", mixes(&l.Mixes)},
		{"rate", "total rate of operations of all clients, such as 2000/s (open loop); 0 = each client sends again as soon as it has an answer (closed loop)", rate(&l.Rate)},
		{"stages", "changes of the rate, one after the other, from the start of the measured load; in each, it changes evenly", stages(&l.Stages)},
		{"arrival", "intervals between the operations of an open loop: random (poisson) or equal (constant)", choice{&l.Arrival, []string{"poisson", "constant"}}},
		{"clients", "number of clients, each with one operation at a time; 4n = four per member; 8..500 = an open loop adds more as needed, up to 500", count(&l.Clients)},
		{"conns", "number of connections, spread over the members and shared by the clients; 0 = one per client", integer(&l.Conns)},
		{"target-leader", "connect all clients to the member that is the leader when the load begins", optional{boolean{&l.TargetLeader}, l.TargetLeader}},
		{"failover", "clients go to another member while their own is down, like etcd's client with several endpoints", optional{boolean{&l.Failover}, l.Failover}},
		{"duration", "length of the measured load; with a total, its time limit, and 0s = none", duration(&l.Duration)},
		{"warmup", "length of the load before measuring starts; its operations are checked, but not measured", duration(&l.Warmup)},
		{"total", "number of measured operations, after which the load ends; 0 = no limit. If the duration ends the load first, the run is unknown", integer(&l.Total)},
		{"timeout", "how long a client waits for an answer; after that, the operation's outcome is unknown", duration(&l.Timeout)},
		{"give-up", "share of the requests that clients cancel after 0.2 to 50 ms, from 0 to 0.5; not for client programs", optional{ratio(&l.GiveUp), l.GiveUp != 0}},
		{"consistency", "consistency of reads: l = linearizable, s = serializable", choice{&l.Consistency, []string{"l", "s"}}},
		{"judge", "consistency to check reads against; default: the one that they were sent with", choice{&l.Judge, []string{"linearizable", "serializable"}}},
		{"level", "how to use the store of a target file: one of its levels; default: the first one", text{&l.Level}},
		{"keys", "keys that clients use; default: the workload's", object{
			{"live", "number of keys in use at a time", integer(&l.Keys.Live)},
			{"ops-per-key", "number of operations on a key before a new key replaces it", integer(&l.Keys.OpsPerKey)},
			{"key-size", "minimum size of a key, in bytes", size(&l.Keys.KeySize)},
			{"val-size", "minimum size of a value, in bytes", size(&l.Keys.ValSize)},
			{"prefix", "read existing keys that begin with this, and write nothing; for benchmarks that only read", text{&l.Keys.Prefix}},
			{"key", "read only this key, whether it exists or not, and write nothing; for benchmarks that only read", optional{text{&l.Keys.Key}, l.Keys.Key != ""}},
			{"range-end", "read the range from `key` up to this key, which is left out", optional{text{&l.Keys.RangeEnd}, l.Keys.RangeEnd != ""}},
			{"key-space", "number of distinct keys in a benchmark", integer(&l.Keys.KeySpace)},
			{"sequential", "use a benchmark's keys in order instead of at random", boolean{&l.Keys.Sequential}},
		}},
		{"fill", "size of all values that the store has before the load, such as 2GB (docs/REHEARSALS.md#a-full-store)", optional{size(&l.Fill), l.Fill > 0}},
		{"fill-sizes", "sizes of the fill's objects, used in turn, such as 512,4KiB; default: 4KiB", optional{sizes(&l.FillSizes), len(l.FillSizes) > 0}},
		{"fill-versions", "how often each object of the fill was written, so that a compaction has work; default: once", optional{integer(&l.FillVersions), l.FillVersions > 0}},
		{"ttl", "time to live of leases; 0 = the workload's default", duration(&l.TTL)},
		{"hold", "average time for which a lock or leadership is held; 0 = the workload's default", duration(&l.Hold)},
		{"limit", "maximum number of keys that a range returns; 0 = the workload's default", integer(&l.Limit)},
		{"rw-ratio", "number of reads per write in benchmarks that mix them; 0 = the workload's default", ratio(&l.RWRatio)},
		{"txn-ops", "number of operations per transaction in benchmarks, and the maximum number in append and wr; 0 = the workload's default", integer(&l.TxnOps)},
		{"watchers", "number of watchers in the workload watch-latency, spread over the members; each has its own connection, and gets every write; default: one per member",
			optional{vetted{integer(&l.Watchers), checkWatchers}, l.Watchers > 0}},
	}
}

func faultsTable(f *Faults, n Names) object {
	return object{
		{"random", "faults to choose from at random", wordList{&f.Random, "fault", n.Faults}},
		{"beside", "routine work of operators that goes on all the time, also while faults are active, and may then fail", wordList{&f.Beside, "routine work", n.Routine}},
		{"interval", "average time from the start of one random fault to the start of the next", duration(&f.Interval)},
		{"hold", "how long a random fault lasts: 3s, or 2s..4s; 0s = 50 to 76 % of the interval", span(&f.Hold)},
		{"gap", "minimum time from the end of a random fault to the start of the next; 0 = 24 to 36 % of the interval", duration(&f.Gap)},
		{"at", "faults at fixed times, in addition to the random ones", steps(&f.At, withCommand(n.Faults))},
		{"script", "a fault that waits for Raft messages between members, step by step (docs/FAULTS.md#scripts); it is repeated like a random fault", textList{&f.Script}},
		{"overtime", "how much longer the load may go on, so that late faults still run and those without effect are repeated (docs/FAULTS.md#overtime); 0s = it ends on time", duration(&f.Overtime)},
		{"probes", "add a few requests of Whitewater's own around each fault (docs/FAULTS.md#what-whitewater-adds)", inverted{boolean{&f.NoProbes}}},
		{"last-write", "largest value that a member gets just before a random or provoking fault kills it; default: load.keys.val-size if that is set, or else 1400KiB", optional{size(&f.LastWrite), f.LastWrite > 0}},
	}
}
