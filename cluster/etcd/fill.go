package etcd

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

const (
	// fillsKept is the number of prepared snapshots in the cache. Each may have many gigabytes.
	fillsKept = 3
	// What a member needs beside its data: disk for two segments of its log, and memory for its program and for each change in its index.
	logBytes     = 128 << 20
	programBytes = 100 << 20
	indexBytes   = 250
	// recordBytes is what a change takes in a database beside its value.
	recordBytes = 100
)

// filled returns a snapshot with the spec's objects. It is written when it is first needed, and kept in the user's cache folder.
func filled(ctx context.Context, spec cluster.Spec) (*Source, error) {
	f := spec.Fill
	var round int64
	for _, size := range f.Sizes {
		round += size
	}
	if round <= 0 || f.Versions < 1 {
		return nil, errors.New("launch: a fill needs sizes, and at least one version")
	}
	objects := max(1, int64(float64(f.Bytes)/float64(round)*float64(len(f.Sizes))/float64(f.Versions)))
	changes := objects * int64(f.Versions)
	dir, err := cache.Dir("fills")
	if err != nil {
		return nil, members.Environment("find the directory for prepared snapshots", err)
	}
	s := &Source{
		name:     fmt.Sprintf("%d objects in %d revisions", objects, changes),
		snapshot: filepath.Join(dir, fmt.Sprintf("%.8x.db", sha256.Sum256(fmt.Append(nil, f)))),
		bytes:    f.Bytes/2*3 + changes*recordBytes, // pages aren't full
	}
	info, missing := os.Stat(s.snapshot)
	copies := spec.Nodes + 1
	if missing == nil {
		s.bytes, copies = info.Size(), spec.Nodes
	}
	if err := errors.Join(diskFor(spec.Dir, s.bytes, copies), memoryFor(spec, s.bytes, changes)); err != nil {
		return nil, &cluster.EnvironmentError{Doing: "fill the store", Err: err}
	}
	if missing != nil {
		if err := prepare(ctx, spec, s, objects); err != nil {
			return nil, members.Environment("prepare a snapshot in "+dir, err)
		}
	}
	cache.Use(s.snapshot)
	return s, nil
}

// prepare writes a fill's snapshot into the cache.
func prepare(ctx context.Context, spec cluster.Spec, s *Source, objects int64) error {
	dir := filepath.Dir(s.snapshot)
	cache.KeepNewest(dir, fillsKept-1)
	return cache.Add(dir, s.snapshot, func(_, out string) error {
		if err := diskFor(dir, s.bytes, 1); err != nil {
			return err
		}
		progress := func(done, of int64) { spec.Preparing("filling", done, of) }
		if err := member.WriteFill(ctx, out, objects, int64(spec.Fill.Versions), spec.Fill.Sizes, progress); err != nil {
			return err
		}
		info, err := os.Stat(out)
		if err == nil {
			s.bytes = info.Size()
		}
		return err
	})
}

// diskFor returns an error if a folder has no room for some copies of a database.
func diskFor(dir string, bytes int64, copies int) error {
	needed := float64(bytes+logBytes) * float64(copies)
	if free, known := room.Disk(dir); known && needed > float64(free) {
		return fmt.Errorf("%d copies of the data need %s of disk space, and %s has %s free", copies, gigabytes(needed), dir, gigabytes(float64(free)))
	}
	return nil
}

// memoryFor returns an error if the members' indexes don't fit into this machine's memory, and warns if their databases don't.
func memoryFor(spec cluster.Spec, bytes, changes int64) error {
	memory, known := room.MemoryNow()
	if !known || len(spec.Hosts) > 0 || spec.Kube != nil {
		return nil
	}
	nodes, free := float64(spec.Nodes), float64(memory.Free)
	needed := nodes * (programBytes + indexBytes*float64(changes))
	if needed > free {
		return fmt.Errorf("the members need about %s of memory for %d revisions, and %s are free", gigabytes(needed), changes, gigabytes(free))
	}
	if all := needed + nodes*float64(bytes); all > free {
		spec.Waiting(fmt.Sprintf("the members' data takes %s, and %s of memory are free, so they will read from the disk", gigabytes(all), gigabytes(free)))
	}
	return nil
}

func gigabytes(bytes float64) string { return fmt.Sprintf("%.1f GB", bytes/1e9) }
