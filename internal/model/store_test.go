package model_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// A page is the beginning of the whole range, whichever pages and writes came before it.
func TestPages(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	anyKey := func() string { return string(rune('a' + rng.IntN(12))) }
	store := model.NewStore()
	for step := range 5_000 {
		switch rng.IntN(8) {
		case 0:
			store.Do(&history.Request{Kind: history.Put, Key: anyKey(), Value: fmt.Sprint(step)})
		case 1:
			store.Do(&history.Request{Kind: history.Delete, Key: anyKey()})
		}
		req := history.Request{Kind: history.Range, Key: anyKey(), End: []string{"\x00", "j"}[rng.IntN(5)/4], CountOnly: rng.IntN(8) == 0}
		want := store.Do(&req)
		req.Limit = 1 + rng.Int64N(4)
		want.More = int64(len(want.KVs)) > req.Limit
		model.Cut(&req, &want)
		if got := store.Do(&req); !reflect.DeepEqual(got, want) {
			t.Fatalf("step %d, %+v:\ngot  %+v\nwant %+v", step, req, got, want)
		}
	}
}
