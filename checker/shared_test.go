package checker

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// What checkers share in one Judge changes nothing, and none changes the history: each says alone what it says among all
// others, of histories that are right and of those that are broken, in whatever order they run.
func TestSharingChangesNoVerdict(t *testing.T) {
	tier.Slow(t, "it judges many histories twice with every check")
	synctest.Test(t, sharingChangesNoVerdict) // in virtual time, no search is cut short
}

func sharingChangesNoVerdict(t *testing.T) {
	mutations := generate.Mutations()
	for seed := range uint64(tier.Rounds(t, 300, 3000)) {
		rng := rand.New(rand.NewPCG(seed, 14))
		var h *history.History
		if m := mutations[int(seed)%len(mutations)]; seed%4 > 0 {
			h = generate.History(rng, m.Base)
			m.Apply(h, rng)
		} else {
			h = generate.History(rng, anyOptions(rng))
		}
		lim := generous
		lim.NoEvidence = rng.IntN(4) == 0
		var names []string
		for _, i := range rng.Perm(len(All)) {
			names = append(names, All[i].Name)
		}
		for _, res := range Judge(context.Background(), h, names, lim) {
			c, _ := find(res.Checker)
			single := judge(context.Background(), c, h, lim)
			alone, among := judgement(t, single), judgement(t, res)
			if alone != among {
				t.Fatalf("seed %d, in the order %s: among others\n%s\nalone\n%s", seed, strings.Join(names, " "), among, alone)
			}
		}
	}
}

// judgement is all of a result but the time that it took.
func judgement(t *testing.T, res Result) string {
	t.Helper()
	res.Took = 0
	text, err := json.Marshal(res)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
