package member

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// Database is what a snapshot, or the database in a data folder, says about itself.
type Database struct {
	Bytes   int64
	Version string // of its cluster: "3.5.0"; "" = not known

	pageBytes int64
	applied   uint64          // the index of the last log entry that it contains
	peers     map[uint64]Peer // by ID; may include members from before a restore
	removed   map[uint64]bool // the IDs of former members
}

// DatabaseIn returns the path of the database in a data folder.
func DatabaseIn(dataDir string) string { return filepath.Join(dataDir, "member", "snap", "db") }

// errDamaged has no details, because they could show what the file contains.
var errDamaged = errors.New("it is damaged or truncated")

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
		return d, fmt.Errorf("it is truncated: it has %d of %d bytes", d.Bytes, int64(b.pages)*b.pageSize)
	}
	if err := unused(path); err != nil {
		return d, err
	}
	d.pageBytes, d.peers, d.removed = b.pageSize, map[uint64]Peer{}, map[uint64]bool{}
	err = d.read(b, "cluster", "meta", "members", "members_removed")
	return d, err
}

// read fills in what the named buckets say.
func (d *Database) read(b *bolt, buckets ...string) error {
	hasKeys := false
	err := b.eachPair(func(bucket string) bool {
		hasKeys = hasKeys || bucket == "key"
		return slices.Contains(buckets, bucket)
	}, func(bucket string, p pair) error {
		id, notID := strconv.ParseUint(string(p.key), 16, 64)
		switch {
		case bucket == "cluster" && string(p.key) == "clusterVersion":
			d.Version = string(p.value)
		case bucket == "meta" && string(p.key) == "consistent_index" && len(p.value) == 8:
			d.applied = binary.BigEndian.Uint64(p.value)
		case bucket == "members" && notID == nil:
			d.peers[id] = peerIn(id, p.value)
		case bucket == "members_removed" && notID == nil:
			d.removed[id] = true
		}
		return nil
	})
	if err == nil && !hasKeys {
		err = errors.New("it isn't an etcd database")
	}
	return err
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

// eachPair calls each for the pairs of the chosen buckets, in order. Damage, and any error of each, is errDamaged.
func (b *bolt) eachPair(chosen func(bucket string) bool, each func(bucket string, p pair) error) error {
	err := b.walkFrom(b.root, func(bucket pair) error {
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
	if err != nil {
		return errDamaged
	}
	return nil
}
