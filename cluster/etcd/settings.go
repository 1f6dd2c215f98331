package etcd

import (
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
)

// settings are flags whose defaults keep a short run away from the code for snapshots, compactions, and elections. Each has the names that
// releases use for it, and the values to choose from.
var settings = []struct{ names, values []string }{
	{[]string{"--snapshot-count"}, []string{"50", "200", "1000", "10000"}},
	{[]string{catchUpFlag, "--experimental-snapshot-catchup-entries"}, []string{"10", "30", "100", "5000"}},
	{[]string{"--compaction-batch-limit", "--experimental-compaction-batch-limit"}, []string{"10", "100", "1000"}},
	{[]string{"--compaction-sleep-interval", "--experimental-compaction-sleep-interval"}, []string{"1ms", "10ms", "100ms"}},
	{[]string{"--auto-compaction-retention"}, []string{"0", "2s", "10s"}},
	{[]string{"--pre-vote"}, []string{"true", "true", "false"}},
}

const catchUpFlag = "--snapshot-catchup-entries"

// paces are times between heartbeats, and without them until an election.
var paces = []struct{ heartbeat, election time.Duration }{
	{50 * time.Millisecond, 500 * time.Millisecond},
	{100 * time.Millisecond, time.Second},
	{100 * time.Millisecond, 2 * time.Second},
}

// vary chooses the times if the spec leaves them open.
func vary(spec cluster.Spec) cluster.Spec {
	if spec.Vary != 0 && spec.Heartbeat == 0 && spec.Election == 0 {
		pace := paces[rand.New(rand.NewPCG(spec.Vary, 0)).IntN(len(paces))]
		spec.Heartbeat, spec.Election = pace.heartbeat, pace.election
	}
	return spec
}

// vary adds random settings, the same for every release. It returns the value for catchUpFlag if the program has no such flag.
func (f *flags) vary(b *binary, spec cluster.Spec) (catchUp string) {
	rng := rand.New(rand.NewPCG(spec.Vary, 1))
	for _, s := range settings {
		flag, value := b.first(s.names...), s.values[rng.IntN(len(s.values))]
		if entries, _ := strconv.Atoi(value); s.names[0] == catchUpFlag && spec.SnapshotCount > 0 { // frequent snapshots are meant to be sent
			value = strconv.Itoa(min(entries, spec.SnapshotCount))
		}
		if f.add(flag, value); flag == "" && s.names[0] == catchUpFlag {
			catchUp = value
		}
	}
	return catchUp
}
