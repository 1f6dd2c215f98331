// Package etcdprofile has the profile of etcd. It is apart from the driver so that it can be used without etcd's libraries.
package etcdprofile

import (
	"fmt"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
)

// Of returns the profile of a release. If the version is "", it has only what holds for all releases.
func Of(version string) profile.Profile {
	var minor int
	_, _ = fmt.Sscanf(strings.TrimPrefix(version, "v"), "3.%d", &minor) // otherwise it stays 0
	p := profile.Profile{
		Election: time.Second, SnapshotAfter: 5_100, // the leader keeps 5,000 entries, and drops older ones after every 100
		Defaults: defaults(minor), Presets: presets(minor), Files: []string{".wal", ".snap", "db"}, Tools: true, Fumbles: true, Promises: history.EtcdPromises,
		Lacks: capability.Without(capability.Lack{Reason: "etcd can't append by itself", Remedy: "use the append workload"}, capability.NativeAppends),
		Events: profile.Events{
			profile.Steady:   {"App", "AppResp", "Heartbeat", "HeartbeatResp", "ReadIndex", "ReadIndexResp", "Prop", "log:.", "log:snapshot", "log:compact"},
			profile.Election: {"Vote|PreVote", "VoteResp|PreVoteResp", "log:leader"},
			profile.Restart:  {"App", "AppResp", "log:recover|restor|replay"},
			profile.CatchUp:  {"App", "Snap", "Snap", "log:snapshot"},
		},
	}
	if minor == 4 || minor == 5 { // these only drop entries when they take a snapshot on the disk
		p.SnapshotAfter, p.Own.Args = 105_000, values{"experimental-compaction-batch-limit": "20"}
	} else if minor > 5 {
		p.Own.Args = values{"compaction-batch-limit": "20"}
	}
	return p
}

type (
	values  = map[string]string
	choices = []profile.Settings
)

func presets(minor int) []profile.Preset {
	all := []profile.Preset{
		{Name: "timeouts", Share: 1, Choices: choices{pace("30ms", "300ms"), pace("50ms", "500ms"), pace("50ms", "500ms"), pace("100ms", "1s")}},
		{Name: "snapshots", Share: 1, Choices: each("snapshot-count", "5", "20", "100", "10000")},
		profile.Varied,
		{Name: "low-limits", Share: .5, Choices: choices{{Variables: lowestLimits}, {Variables: lowLimits}}},
		{Name: "assertions", Share: .1, Choices: each("assertions", "true")},
		{Name: "tls", Share: .06, Choices: each("tls", "true")},
		{Name: "proxies", Share: .04, Choices: each("front", "gateway", "grpc-proxy", "grpc-proxy")},

		// The driver only lowers the number of entries that a leader keeps if settings vary.
		{Name: profile.FrequentSnapshots, Choices: choices{
			{Fields: values{"snapshot-count": "5", "vary": "true"}}, {Fields: values{"snapshot-count": "20", "vary": "true"}}}},
		{Name: profile.OccasionalSnapshots, Choices: each("snapshot-count", "100")},
		{Name: profile.SmallSegments, Choices: choices{{Variables: lowestLimits}}},
		{Name: profile.UsualLimits, Choices: choices{{Fields: values{"assertions": "false", "front": "none"}, Variables: map[string]int{}}}},
		{Name: profile.FewOldFiles, Choices: choices{{
			Fields: values{"vary": "false", "snapshot-count": "1", "heartbeat-interval": "200ms", "election-timeout": "1s"},
			Args:   values{"max-wals": "1", "max-snapshots": "1"}, Variables: lowestLimits}}},
		{Name: profile.NoIdleWrites, Choices: choices{{Args: values{"auto-compaction-retention": "0", "pre-vote": "true"}}}},
		{Name: profile.SmallQuota, Choices: choices{{Args: values{"quota-backend-bytes": "1000000", "auto-compaction-retention": "0"}}}},
		{Name: profile.SlowElections, Choices: choices{pace("800ms", "4s")}},
		{Name: profile.QuickElections, Choices: choices{pace("60ms", "300ms"), pace("100ms", "500ms"), pace("100ms", "500ms")}},
		{Name: profile.QuickestElections, Choices: choices{pace("40ms", "200ms")}},
	}
	if minor >= 6 { // checkpoints of leases need both the gate and a lower limit, which chance seldom brings together
		checkpoints := profile.Settings{Args: values{"feature-gates": "LeaseCheckpoint=true"}, Variables: lowestLimits}
		all = append(all, profile.Preset{Name: profile.ExtraFeatures, Choices: choices{checkpoints, checkpoints, {}, {}, {}}})
	}
	if older := latestReleases[minor-1]; older != "" {
		all = append(all, profile.Preset{Name: profile.OlderRelease, Choices: choices{{Release: older}}})
	}
	if newer := latestReleases[minor+1]; newer != "" {
		all = append(all, profile.Preset{Name: profile.NewerRelease, Choices: choices{{Release: newer}}})
	}
	return all
}

// latestReleases are the last known releases of the branches that members can be upgraded or downgraded to, by their minor versions.
var latestReleases = map[int]string{5: "3.5.36", 6: "3.6.17", 7: "3.7.5"}

// These are values for limits that have no flag, and that etcd's own tests lower in the same way. With the usual values, a short run never
// fills a segment of the log, and does in one step what a large store does in many. There are only two sets, because each takes a copy of
// the server's binary. No set lowers both chanBufLen and maxWatchersPerSync, because together they delay the answers of watches for longer
// than the checks wait.
var (
	lowestLimits = map[string]int{
		"wal.SegmentSizeBytes": 16 << 10, "mvcc.restoreChunkKeys": 7, "backend.defragLimit": 50, "mvcc.watchBatchMaxRevs": 50,
		"mvcc.chanBufLen": 4, "lease.defaultLeaseCheckpointInterval": int(time.Second),
	}
	lowLimits = map[string]int{"wal.SegmentSizeBytes": 100 << 10, "mvcc.restoreChunkKeys": 100, "mvcc.watchBatchMaxRevs": 200, "mvcc.maxWatchersPerSync": 32}
)

func pace(heartbeat, election string) profile.Settings {
	return profile.Settings{Fields: values{"heartbeat-interval": heartbeat, "election-timeout": election}}
}

// each returns a choice for each value of one field.
func each(field string, all ...string) (list choices) {
	for _, value := range all {
		list = append(list, profile.Settings{Fields: values{field: value}})
	}
	return list
}

// defaults returns those of the settings that the driver varies in every run.
func defaults(minor int) profile.Settings {
	d := pace("100ms", "1s")
	d.Args = values{"auto-compaction-retention": "0"}
	for name, value := range map[string]string{"snapshot-catchup-entries": "5000", "compaction-batch-limit": "1000", "compaction-sleep-interval": "10ms"} {
		d.Args[name], d.Args["experimental-"+name] = value, value
	}
	switch {
	case minor >= 6:
		d.Fields["snapshot-count"], d.Args["pre-vote"] = "10000", "true"
	case minor > 0:
		d.Fields["snapshot-count"], d.Args["pre-vote"] = "100000", fmt.Sprint(minor == 5)
	}
	return d
}
