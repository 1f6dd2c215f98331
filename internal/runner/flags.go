package runner

import (
	"slices"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// Flag sets a field of the scenario. It takes the values that a file does, and has the field's description.
type Flag struct {
	Name, Short string
	Path        string // of the field
	Doc, Form   string // in place of the field's
	List        bool   // if it is repeated, its values are joined with commas

	needs prerequisite                                   // nil = the field always takes effect
	set   func(s *scenarios.Scenario, text string) error // nil = as in a file
}

// Flags has all flags that set a field. A flag's list decides which commands have it, and its heading in their help.
var Flags = slices.Concat(ClusterFlags, LoadFlags, BenchFlags, FaultFlags, CheckFlags, AbortFlags)

// ClusterFlags choose and configure the system under test.
var ClusterFlags = []Flag{
	{Name: "nodes", Path: "target.nodes"},
	{Name: "target", Path: "target.name"},
	{Name: "etcd", Path: "target.etcd"},
	{Name: "binary", Path: "target.binary"},
	{Name: "upgrade-from", Path: "target.upgrade-from", Form: "build", needs: both(serverSetting, changingReleases),
		Doc: "start on this build, and upgrade to the target's own: a Git revision, a version, a directory, or a target file"},
	{Name: "upgrades", Path: "target.upgrades", Form: "builds", List: true, set: setUpgrades,
		needs: both(serverSetting, changingReleases),
		Doc:   "builds to upgrade to, as in --upgrade-from, separated by commas; the scenario's upgrades are adapted to them"},
	{Name: "from", Path: "target.from", Form: "path", set: addSource,
		Doc: "start from a snapshot (plain, zip, gzip, zlib, or LZW), or from the data directories of all voting members; " +
			"the originals are only read"},
	{Name: "reveal", Path: "target.reveal",
		Doc: "allow keys and values from --from to be saved in the run's directory, in full logs, command output, and the members' data"},
	{Name: "node-arg", Path: "target.args", Form: "NAME=VALUE", set: addArg,
		Doc: "extra server flag, except for paths and addresses; config-file=FILE reads tuning settings from FILE; may be repeated"},
	{Name: "tls", Path: "target.tls", needs: serverSetting},
	{Name: "auth-token", Path: "target.auth-token", needs: serverSetting},
	{Name: "heartbeat-interval", Path: "target.heartbeat-interval", needs: serverSetting},
	{Name: "election-timeout", Path: "target.election-timeout", needs: notReplaced},
	{Name: "snapshot-count", Path: "target.snapshot-count", needs: serverSetting},
	{Name: "vary", Path: "target.vary", needs: serverSetting},
	{Name: "unsafe-no-fsync", Path: "target.unsafe-no-fsync", needs: serverSetting},
	{Name: "assertions", Path: "target.assertions", needs: serverSetting},
	{Name: "client", Path: "target.client"},
	{Name: "front", Path: "target.front"},
	{Name: "net", Path: "target.net"},
	{Name: "direct", Path: "target.direct"},
}

// LoadFlags say what the clients do.
var LoadFlags = []Flag{
	{Name: "workload", Short: "w", Path: "load.workload", List: true, needs: generatedLoad},
	{Name: "mix", Path: "load.mix", Form: "weights", List: true, set: setMix, needs: generatedLoad,
		Doc: "relative weights of the operation types: read=60,write=30,cas=10"},
	{Name: "rate", Short: "r", Path: "load.rate", needs: pacedWorkload},
	{Name: "max-rate", Path: "load.max-rate"},
	{Name: "stage", Path: "load.stages", Form: "DURATION:RATE", set: addStage, needs: pacedWorkload,
		Doc: "ramp the rate during the measured load: 30s:1000/s ramps linearly to 1000/s over 30 s; may be repeated"},
	{Name: "arrival", Path: "load.arrival", needs: both(pacedWorkload, openLoop)},
	{Name: "clients", Path: "load.clients", needs: both(generatedLoad, clientPerWorkload)},
	{Name: "conns", Path: "load.conns", needs: both(generatedLoad, clientPerConnection)},
	{Name: "failover", Path: "load.failover", needs: generatedLoad},
	{Name: "duration", Path: "load.duration", needs: timedLoad},
	{Name: "warmup", Path: "load.warmup", needs: timedLoad},
	{Name: "total", Path: "load.total",
		Doc: "measure exactly this many operations; the verdict is UNKNOWN if --duration expires first"},
	{Name: "timeout", Path: "load.timeout", needs: timedLoad},
	{Name: "consistency", Path: "load.consistency", needs: choiceOfReads},
	{Name: "judge", Path: "load.judge"},
	{Name: "level", Path: "load.level"},
	{Name: "live-keys", Path: "load.keys.live", needs: workloadSetting},
	{Name: "ops-per-key", Path: "load.keys.ops-per-key", needs: workloadSetting},
	{Name: "key-size", Path: "load.keys.key-size", needs: both(workloadSetting, ownKeys)},
	{Name: "val-size", Path: "load.keys.val-size", needs: both(workloadSetting, ownKeys)},
	{Name: "key-space-size", Path: "load.keys.key-space", needs: both(workloadSetting, severalKeys)},
	{Name: "sequential-keys", Path: "load.keys.sequential", needs: both(workloadSetting, severalKeys)},
	{Name: "distribution", Path: "load.keys.distribution", needs: both(workloadSetting, severalKeys)},
	{Name: "compressible", Path: "load.keys.compressible", needs: both(workloadSetting, ownKeys)},
	{Name: "fill", Path: "load.fill"},
	{Name: "fill-sizes", Path: "load.fill-sizes"},
	{Name: "fill-versions", Path: "load.fill-versions"},
	{Name: "ttl", Path: "load.ttl", needs: both(workloadSetting, wholeSeconds)},
	{Name: "hold", Path: "load.hold", needs: workloadSetting},
	{Name: "locks", Path: "load.locks", needs: both(workloadSetting, clientPerLock)},
	{Name: "limit", Path: "load.limit", needs: workloadSetting},
	{Name: "watchers", Path: "load.watchers", needs: workloadSetting},
}

// BenchFlags are the settings that only benchmarks read, by the names of etcd's own benchmark.
var BenchFlags = []Flag{
	{Name: "rw-ratio", Path: "load.rw-ratio", needs: workloadSetting},
	{Name: "txn-ops", Path: "load.txn-ops", needs: workloadSetting},
	{Name: "txn-wr-percent", Path: "load.txn-wr-percent", needs: workloadSetting},
	{Name: "first-page", Path: "load.first-page", needs: both(workloadSetting, ownKeys)},
	{Name: "count-only", Path: "load.count-only", needs: workloadSetting},
	{Name: "keys-only", Path: "load.keys-only", needs: both(workloadSetting, returnedKeys)},
	{Name: "streams", Path: "load.streams", needs: both(workloadSetting, watching)},
	{Name: "events", Path: "load.events", needs: workloadSetting},
	{Name: "target-leader", Path: "load.target-leader"},
	{Name: "prefix", Path: "load.keys.prefix"},
}

// FaultFlags say what breaks.
var FaultFlags = []Flag{
	{Name: "nemesis", Path: "faults.random", List: true, set: setRandomFaults,
		Doc: "faults to choose from at random, separated by commas, such as pause,kill:leader; or none, or all"},
	{Name: "fault", Path: "faults.at", Form: "FAULT@TIME+LENGTH", set: addFault,
		Doc: "fault at a fixed time: kill:leader@20s+4s kills the leader after 20 s, for 4 s; delay:n2,n3:35ms..55ms@5s+10s " +
			"also sets the members and the delay; run@20s+1m=COMMAND runs a command; may be repeated"},
	{Name: "nemesis-interval", Path: "faults.interval", needs: recurringFaults},
	{Name: "nemesis-hold", Path: "faults.hold", needs: randomFaults},
	{Name: "overtime", Path: "faults.overtime", needs: extensibleLoad,
		Doc: "maximum time by which the load is extended until every fault has taken effect; built-in scenarios with random faults allow 5m"},
	{Name: "file-system", Path: "target.file-system", needs: diskFaults},
	{Path: "faults.gap", needs: randomFaults}, // only files set it
}

// CheckFlags say what the run is judged by.
var CheckFlags = []Flag{
	{Name: "seed", Path: "seed"},
	{Name: "expect", Path: "expect"},
	{Name: "checks", Path: "checks", List: true, Doc: "checks to run, separated by commas; default: all"},
	{Name: "checker-timeout", Path: "checker.timeout"},
	{Name: "checker-memory", Path: "checker.memory"},
	{Name: "evidence", Path: "checker.evidence"},
	{Name: "power-cuts", Path: "checker.power-cuts"},
	{Name: "porcupine", Path: "checker.porcupine"},
	{Name: "strict", Path: "checker.strict"},
	{Name: "accepted", Path: "accepted", Form: "file", set: addAccepted,
		Doc: "file with accepted findings, which don't fail the run; may be repeated; known = the built-in list of etcd's bugs"},
	{Name: "lifetimes", Path: "checker.lifetimes"},
	{Name: "claim", Path: "claims", Form: "claim", set: addClaim,
		Doc: "metric threshold to check, such as 'read.p99{quiet} < 25ms', in addition to the scenario's; may be repeated"},
	{Name: "stop-on-missed-claim", Path: "abort.claims", needs: anyClaim},
}

// AbortFlags say what ends the load early.
var AbortFlags = []Flag{
	{Name: "stop-on-violation", Path: "abort.on", Form: "bool", set: setAbort,
		Doc: "check during the run, and stop the load at the first violation"},
	{Name: "stop-grace", Path: "abort.grace", needs: earlyCheck},
}

// FlagOf returns the row of the field with a path.
func FlagOf(path string) Flag {
	if at := slices.IndexFunc(Flags, func(f Flag) bool { return f.Path == path }); at >= 0 {
		return Flags[at]
	}
	return Flag{Path: path}
}
