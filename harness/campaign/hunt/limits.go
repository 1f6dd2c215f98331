package hunt

import (
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// lowLimits are values for limits of etcd that have no flag, and that its own tests lower in the same way. With the usual values, a short
// run never fills a segment of the log, and does in one step what a large store does in many. There are only two sets, because each
// takes a copy of the server's binary. No set lowers both chanBufLen and maxWatchersPerSync, because together they delay the answers of
// watches for longer than the checks wait.
var lowLimits = []map[string]int{
	{
		"wal.SegmentSizeBytes": 16 << 10, "mvcc.restoreChunkKeys": 7, "backend.defragLimit": 50, "mvcc.watchBatchMaxRevs": 50,
		"mvcc.chanBufLen": 4, "lease.defaultLeaseCheckpointInterval": int(time.Second),
	},
	{"wal.SegmentSizeBytes": 100 << 10, "mvcc.restoreChunkKeys": 100, "mvcc.watchBatchMaxRevs": 200, "mvcc.maxWatchersPerSync": 32},
}

// lowerLimits gives some simulated scenarios of etcd one of those sets.
func (sp *Space) lowerLimits(d dice, s *scenarios.Scenario) {
	if sp.Etcd && sp.simulated && d.chance(.5) {
		s.Target.Variables = oneOf(d, lowLimits...)
	}
}
