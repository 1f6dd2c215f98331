package member

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// Database is what a snapshot, or the database in a data folder, says about itself.
type Database struct {
	Bytes   int64
	Version string              // of its cluster: "3.5.0"; "" = not known
	Peers   map[uint64][]string // the URLs of the members, by their IDs
}

// DatabaseIn returns the path of the database in a data folder.
func DatabaseIn(dataDir string) string { return filepath.Join(dataDir, "member", "snap", "db") }

// errDamaged has no details, because they could show what the file contains.
var errDamaged = errors.New("it is damaged or cut off")

// Examine reads the little that describes a database. Errors complete a sentence about the file.
func Examine(path string) (d Database, err error) {
	file, err := os.Open(path)
	if err != nil {
		return d, err
	}
	defer file.Close()
	if d.Bytes, err = file.Seek(0, io.SeekEnd); err != nil {
		return d, err
	}
	b, err := openBolt(file)
	if err != nil {
		return d, errors.New("it isn't an etcd database, or its beginning is damaged")
	}
	if d.Bytes < int64(b.pages)*b.pageSize {
		return d, fmt.Errorf("it is cut off: it has %d of %d bytes", d.Bytes, int64(b.pages)*b.pageSize)
	}
	if err := unused(path); err != nil {
		return d, err
	}
	d.Peers = map[uint64][]string{}
	hasKeys := false
	err = b.eachPair(func(bucket string) bool {
		hasKeys = hasKeys || bucket == "key"
		return bucket == "cluster" || bucket == "members"
	}, func(bucket string, p pair) error {
		if bucket == "cluster" && string(p.key) == "clusterVersion" {
			d.Version = string(p.value)
		} else if id, err := strconv.ParseUint(string(p.key), 16, 64); err == nil && bucket == "members" {
			d.Peers[id] = peersIn(p.value)
		}
		return nil
	})
	if err == nil && !hasKeys {
		err = errors.New("it isn't an etcd database")
	}
	return d, err
}

// unused returns an error if a process has the database open for writing. It holds a shared lock for a moment, and changes nothing.
func unused(path string) error {
	db, err := bbolt.Open(path, 0, &bbolt.Options{ReadOnly: true, Timeout: time.Nanosecond})
	if errors.Is(err, berrors.ErrTimeout) {
		return errors.New("a running etcd is using it; stop that member, or take a snapshot with `etcdctl snapshot save`")
	}
	if err != nil {
		return err
	}
	return db.Close()
}

// peersIn returns the URLs in the JSON form of a member; nil if it has none.
func peersIn(text []byte) []string {
	var m struct{ PeerURLs []string }
	_ = json.Unmarshal(text, &m)
	return m.PeerURLs
}

// eachPair calls each for the pairs of the chosen buckets, in order. Damage, and any error of each, is errDamaged.
func (b *bolt) eachPair(chosen func(bucket string) bool, each func(bucket string, p pair) error) error {
	root, err := b.page(b.root)
	if err == nil {
		err = b.walk(root, func(bucket pair) error {
			name := string(bucket.key)
			if !chosen(name) {
				return nil
			}
			page, err := b.bucket(bucket.value)
			if err != nil {
				return err
			}
			return b.walk(page, func(p pair) error { return each(name, p) })
		})
	}
	if err != nil {
		return errDamaged
	}
	return nil
}

// HasChecksum reports whether a file of this size ends with a checksum. A snapshot does, and a copy of a member's database doesn't.
func HasChecksum(bytes int64) bool { return bytes%512 == sha256.Size }

// CheckSum returns an error if a snapshot of this size has a checksum that doesn't match.
func CheckSum(path string, size int64) error {
	if !HasChecksum(size) {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.CopyN(sum, file, size-sha256.Size); err != nil {
		return err
	}
	stated, err := io.ReadAll(file)
	if err == nil && !bytes.Equal(stated, sum.Sum(nil)) {
		err = errors.New("it is damaged: its checksum doesn't match")
	}
	return err
}
