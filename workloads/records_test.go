package workloads_test

import (
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// The expected shares are sums of 1/rank^0.99. YCSB's constant for ten billion ranks is 26.469.
func TestDistributions(t *testing.T) {
	const keys, draws = 1000, 100_000
	weights := func(ranks int) (sum float64) {
		for rank := 1; rank <= ranks; rank++ {
			sum += math.Pow(float64(rank), -.99)
		}
		return sum
	}
	for _, c := range []struct {
		distribution string
		hottest      int
		share        float64
	}{
		{"uniform", 900, .9},
		{"zipf", 1, 1/26.469 + .7/keys},
		{"latest", 1, 1 / weights(keys)},
		{"latest", 100, weights(100) / weights(keys)},
	} {
		p := workloads.Reads.Defaults(workloads.Params{KeySpace: keys, Distribution: c.distribution})
		next, counts := workloads.Reads.New(p, 0, nil, rand.New(rand.NewPCG(1, 2))), make([]float64, keys)
		for range draws {
			req, _ := next(history.Op{})
			counts[workloads.KeyNumber(req.Key)]++
		}
		if c.distribution == "zipf" {
			slices.Sort(counts)
		}
		share := 0.0
		for _, n := range counts[keys-c.hottest:] {
			share += n / draws
		}
		if math.Abs(share/c.share-1) > .05 {
			t.Errorf("%s: %d keys got %.4f of the reads, want %.4f", c.distribution, c.hottest, share, c.share)
		}
	}
}

func TestReadsOfTheLatestRecordsFindThem(t *testing.T) {
	p := workloads.Params{Workers: 6, KeySpace: 20, ValSize: 1, Distribution: "latest", Mix: map[string]int{"read": 3, "insert": 1}}
	reads := map[bool]int{}
	for _, op := range together(t, workloads.Records, p, 100, nil).ops {
		if op.Request.Kind == history.Get {
			if reads[strings.Contains(op.Request.Key, ".")]++; len(op.Result.KVs) == 0 {
				t.Fatalf("%s found nothing", op.Request)
			}
		}
	}
	if reads[true] < 2*reads[false] {
		t.Errorf("%d reads of inserted keys, and %d of preloaded ones", reads[true], reads[false])
	}
}

func TestWhichDistributionsReadInsertedRecords(t *testing.T) {
	for distribution, want := range map[string]bool{"zipf": true, "uniform": false} {
		p := workloads.Params{Workers: 2, KeySpace: 20, ValSize: 1, Distribution: distribution, Mix: map[string]int{"read": 1, "insert": 1}}
		got := false
		for _, op := range together(t, workloads.Records, p, 100, nil).ops {
			if op.Request.Kind != history.Get {
				continue
			}
			if len(op.Result.KVs) == 0 {
				t.Fatalf("%s: %s found nothing", distribution, op.Request)
			}
			got = got || strings.Contains(op.Request.Key, ".")
		}
		if got != want {
			t.Errorf("%s: inserted records were read: %v, want %v", distribution, got, want)
		}
	}
}

func TestPagesCoverTheList(t *testing.T) {
	var sizes []int
	for _, op := range inTurn(t, workloads.Pages, workloads.Params{KeySpace: 25, RangeLimit: 10}, 4).ops {
		sizes = append(sizes, len(op.Result.KVs), int(op.Result.Count), int(op.Request.Revision))
	}
	if want := []int{10, 25, 0, 10, 15, 2, 5, 5, 2, 10, 25, 0}; !slices.Equal(sizes, want) {
		t.Errorf("keys, count, and revision of each page: %v, want %v", sizes, want)
	}
}

func TestLargePreloadHasEveryKeyOnce(t *testing.T) {
	keys := map[string]string{} // by the names of their values
	for txn := range workloads.Reads.SetupRequests(workloads.Reads.Defaults(workloads.Params{KeySpace: 67, ValSize: 1 << 20})) {
		for _, put := range txn.Then {
			keys[strings.Clone(put.Value[:20])] = put.Key
		}
	}
	if distinct := slices.Compact(slices.Sorted(maps.Values(keys))); len(keys) != 67 || len(distinct) != 67 {
		t.Errorf("%d values in %d keys", len(keys), len(distinct))
	}
}
