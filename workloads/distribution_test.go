package workloads

import "testing"

func TestInsertedKeysTakeAnEqualShareOfRanks(t *testing.T) {
	const preloaded, keys, each = 5, 20, 2000
	var counts [keys]int
	for rank := range uint64(keys * each) {
		before, after := keyOfRank(rank, preloaded, keys-1), keyOfRank(rank, preloaded, keys)
		if after != before && after != keys-1 {
			t.Fatalf("an insert moved rank %d from key %d to the old key %d", rank, before, after)
		}
		counts[after]++
	}
	for key, count := range counts {
		if count < each*9/10 || count > each*11/10 {
			t.Errorf("key %d has %d ranks, want about %d", key, count, each)
		}
	}
}
