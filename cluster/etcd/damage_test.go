package etcd

import (
	endian "encoding/binary"
	"hash/fnv"
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
)

// Damage reaches both pages that describe a database, whatever their size. With one left, the member would start as usual.
func TestDamageFindsThePageSize(t *testing.T) {
	for _, size := range []int{4096, 16384} {
		for _, how := range []string{cluster.Flip, cluster.Zeros, cluster.Cut} {
			path := filepath.Join(t.TempDir(), "db")
			if err := os.WriteFile(path, append(metaPage(size), metaPage(size)...), 0o600); err != nil {
				t.Fatal(err)
			}
			file, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				t.Fatal(err)
			}
			what, err := damage(file, cluster.Damage{File: cluster.Database, How: how, Seed: 1})
			if _, unreadable := member.PageBytes(file); err != nil || unreadable == nil {
				t.Errorf("pages of %d bytes: the database can be read after %q (%v)", size, what, err)
			}
			file.Close()
		}
	}
}

// metaPage is one of the first two pages of a bbolt database.
func metaPage(size int) []byte {
	page := make([]byte, size)
	meta := page[16:]
	endian.LittleEndian.PutUint32(meta, 0xED0CDAED)
	endian.LittleEndian.PutUint32(meta[4:], 2)
	endian.LittleEndian.PutUint32(meta[8:], uint32(size))
	sum := fnv.New64a()
	sum.Write(meta[:56])
	endian.LittleEndian.PutUint64(meta[56:], sum.Sum64())
	return page
}
