package member

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"
)

// Three objects were written twice, at revisions 2 to 7. Each case changes a copy of that database.
func TestSurvival(t *testing.T) {
	at := func(revision byte) []byte { return []byte{7: revision, 8: '_', 16: 0} }
	database := func(change func(key, meta, lease *bbolt.Bucket)) *Contents {
		path := filepath.Join(t.TempDir(), "db")
		if err := WriteFill(context.Background(), path, 3, 2, []int64{10}, func(_, _ int64) {}); err != nil {
			t.Fatal(err)
		}
		db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
		if err != nil {
			t.Fatal(err)
		}
		db.Update(func(tx *bbolt.Tx) error {
			tx.Bucket([]byte("lease")).Put([]byte{7: 1}, nil)
			change(tx.Bucket([]byte("key")), tx.Bucket([]byte("meta")), tx.Bucket([]byte("lease")))
			return nil
		})
		db.Close()
		c, err := ReadContents(path, "/run/")
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	before := database(func(_, _, _ *bbolt.Bucket) {})
	for want, change := range map[string]func(key, meta, lease *bbolt.Bucket){
		"keys 0 revisions 0 compacted 0 leases 0 first 0": func(_, _, _ *bbolt.Bucket) {},
		"keys 0 revisions 0 compacted 0 leases 1 first 0": func(_, _, lease *bbolt.Bucket) { lease.Delete([]byte{7: 1}) },
		"keys 1 revisions 0 compacted 0 leases 0 first 6": func(key, _, _ *bbolt.Bucket) { key.Delete(at(6)) },
		"keys 0 revisions 1 compacted 0 leases 0 first 2": func(key, _, _ *bbolt.Bucket) { key.Delete(at(2)) },
		"keys 1 revisions 0 compacted 0 leases 0 first 5": func(key, _, _ *bbolt.Bucket) { key.Put(at(8), key.Get(at(2))) }, // overwritten
		"keys 0 revisions 1 compacted 1 leases 0 first 3": func(key, meta, _ *bbolt.Bucket) { // revision 3 is still the newest of its key at 5
			meta.Put([]byte("scheduledCompactRev"), at(5))
			key.Delete(at(2))
			key.Delete(at(3))
		},
	} {
		s := before.SurvivalIn(database(change))
		if got := fmt.Sprintf("keys %d revisions %d compacted %d leases %d first %d", s.KeysLost, s.RevisionsLost, s.Compacted, s.LeasesLost, s.FirstLost); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
