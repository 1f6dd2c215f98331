package etcd

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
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
	{[]string{retentionFlag}, []string{"0", "2s", "10s"}},
	{[]string{"--pre-vote"}, []string{"true", "true", "false"}},
}

// rareSettings are like settings, but three runs in four leave each of them at its default. A value that is a number or a time is drawn from a range.
var rareSettings = []struct {
	name  string
	value func(*rand.Rand) string
}{
	{"--backend-batch-interval", between(2, 1000, "ms")},
	{"--backend-batch-limit", between(1, 300, "")},
	{"--backend-bbolt-freelist-type", always("array")},
	{"--max-snapshots", between(.2, 4, "")}, // 0 = unlimited
	{"--initial-election-tick-advance", always("false")},
	{"--bootstrap-defrag-threshold-megabytes", always("1")},
	{"--warning-apply-duration", between(1, 20, "ms")},
	{"--corrupt-check-time", between(1000, 5000, "ms")},
	{hashCheckFlag, between(500, 3000, "ms")},
	{maxWALsFlag, between(1, 4, "")},
	{"--warning-unary-request-duration", between(5, 100, "ms")},
}

// gates are the features that a run may switch the other way, if the release has them.
var gates = []string{
	hashCheckGate, "LeaseCheckpoint=true", "FastLeaseKeepAlive=false", "PriorityRequest=true", "TxnModeWriteWithSharedBuffer=false",
	"InitialCorruptCheck=true",
}

// between draws a number so that every order of magnitude is equally likely.
func between(low, high float64, unit string) func(*rand.Rand) string {
	return func(rng *rand.Rand) string { return fmt.Sprintf("%.0f%s", low*math.Pow(high/low, rng.Float64()), unit) }
}

func always(value string) func(*rand.Rand) string { return func(*rand.Rand) string { return value } }

const (
	catchUpFlag   = "--snapshot-catchup-entries"
	hashCheckFlag = "--compact-hash-check-time"
	hashCheckGate = "CompactHashCheck=true"
	maxWALsFlag   = "--max-wals"
	retentionFlag = "--auto-compaction-retention"
)

// paces are times between heartbeats, and without them until an election.
var paces = []struct{ heartbeat, election time.Duration }{
	{50 * time.Millisecond, 500 * time.Millisecond},
	{100 * time.Millisecond, time.Second},
	{100 * time.Millisecond, 2 * time.Second},
}

// vary chooses the times if the spec leaves them open.
func vary(spec cluster.Spec) cluster.Spec {
	if spec.Vary != 0 && spec.Wish == nil && spec.Heartbeat == 0 && spec.Election == 0 {
		pace := paces[rand.New(rand.NewPCG(spec.Vary, 0)).IntN(len(paces))]
		spec.Heartbeat, spec.Election = pace.heartbeat, pace.election
	}
	return spec
}

// vary adds random settings, the same for every release. It returns the value for catchUpFlag if the program has no such flag.
func (f *flags) vary(b *binary, spec cluster.Spec) (catchUp string) {
	f.varyModes(b, spec)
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
	rare := func() bool { return rng.IntN(4) == 0 }
	for _, s := range rareSettings {
		if value := s.value(rng); rare() && !hasUpgrades(spec) { // the next release may lack the flag
			f.add(b.first(s.name), value)
			f.given[flagName(s.name)] = true // so it keeps this value
		}
	}
	switched := slices.DeleteFunc(slices.Clone(gates), func(gate string) bool {
		name, _, _ := strings.Cut(gate, "=")
		return !rare() || !strings.Contains(b.help, name+"=")
	})
	if len(switched) > 0 && !hasUpgrades(spec) {
		f.add(b.first("--feature-gates"), strings.Join(switched, ","))
		if slices.Contains(switched, hashCheckGate) { // by default, its first check would come after the run
			f.add(b.first(hashCheckFlag), "500ms")
		}
	}
	return catchUp
}

// varyModes now and then has members compact by revisions, or log everything. Both are rarer than other settings, because the first takes
// the place of frequent compactions, and the second is slow.
func (f *flags) varyModes(b *binary, spec cluster.Spec) {
	const modeFlag = "--auto-compaction-mode"
	rng := rand.New(rand.NewPCG(spec.Vary, 2))
	byRevisions, verbose := rng.IntN(10) == 0, rng.IntN(20) == 0
	if byRevisions && b.has(modeFlag) && !f.given[flagName(modeFlag)] && !f.given[flagName(retentionFlag)] {
		f.add(modeFlag, "revision")
		f.add(retentionFlag, between(5, 500, "")(rng))
		f.given[flagName(retentionFlag)] = true
	}
	if verbose && len(spec.From) == 0 { // such logs show keys
		f.add(b.first("--log-level"), "debug")
	}
}
