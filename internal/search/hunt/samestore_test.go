package hunt

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestTargetFileIsAnotherStoreThanItsNamesake(t *testing.T) {
	etcd := &State{Store: "etcd", Target: "etcd 3.7.3"}
	for target, want := range map[string]bool{"etcd 3.5.0": true, "etcd ./bin/etcd": true, "etcd.yaml": false, "etcd.yaml ./server": false} {
		if got := etcd.sameStore(&State{Store: "etcd", Target: target}); got != want {
			t.Errorf("%s: the same store: %v, want %v", target, got, want)
		}
	}
}

// The user's own entries cover a target file that is called etcd, but those of etcd's known bugs don't.
func TestBuiltInEntriesAreOnlyForEtcd(t *testing.T) {
	own := accepted.Entry{Title: "Ours", Store: "etcd", Symptoms: []string{"*"}}
	builtIn := own
	builtIn.Title, builtIn.Link = accepted.BuiltIn()[0].Title, accepted.BuiltIn()[0].Link
	for target, want := range map[string]string{"etcd 3.7.3": builtIn.Title, "etcd.yaml": own.Title} {
		h := &Hunt{state: &State{Store: "etcd", Target: target}}
		h.opts.Space, h.opts.Accepted = &Space{Base: scenarios.Default()}, []accepted.Entry{builtIn, own}
		if got := h.entryFor(&study.Case{}); got == nil || got.Title != want {
			t.Errorf("%s: covered by %+v, want %q", target, got, want)
		}
	}
}

func TestVerdictCountsKnownBugs(t *testing.T) {
	own := accepted.BuiltIn()[len(accepted.BuiltIn())-1]
	listed := &Finding{Accepted: &Acceptance{Title: own.Title, Link: own.Link}}
	recognized := &Finding{}
	recognized.Known = &verdict.KnownBug{Bug: "etcd 15220"}
	s := &State{Findings: []*Finding{listed, listed, recognized, {Accepted: &Acceptance{Title: "Ours"}}, {}}}
	if got := s.knownBugsMet(); got != 2 {
		t.Errorf("it has met %d known bugs, want 2", got)
	}
}
