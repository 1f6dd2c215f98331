package scenarios

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestOnlySequentialLevelsPromiseSessions(t *testing.T) {
	const head = "version: 1\ncommand: [kv]\nclient: ./client\n"
	store, err := ParseTarget("kv.yaml", []byte(head+"levels: { strict: {}, session: { reads: sequential }, any: { reads: stale } }"), Names{})
	if err != nil {
		t.Fatal(err)
	}
	for _, level := range []string{"", "strict", "session", "any"} {
		promises := store.Driver(level).Profile("").Promises
		if slices.Contains(promises, history.SessionGuarantees) != (level == "session") {
			t.Errorf("level %q promises %q", level, promises)
		}
	}
	_, err = ParseTarget("kv.yaml", []byte(head+"levels: { fast: { reads: sequential, writes: lossy } }"), Names{})
	if err == nil || !strings.Contains(err.Error(), "sequential reads need durable writes") {
		t.Errorf("a lossy level with sequential reads: %v", err)
	}
}
