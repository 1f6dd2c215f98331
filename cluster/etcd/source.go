package etcd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
)

// Source is data that members start from: a snapshot, or the data folders of all members of a cluster. It is only ever read.
type Source struct {
	Version string // of the cluster that made it: "3.5"; "" = not known

	name     string // for messages
	bytes    int64  // that one member needs
	snapshot string
	folders  []*member.Folder
}

// ExamineSource finds out what the paths are, without reading all of the data. An error is one sentence that names a path.
func ExamineSource(paths []string) (*Source, error) {
	s := &Source{name: paths[0]}
	for _, path := range paths {
		if err := s.add(path, len(paths) == 1); err != nil {
			if inner, ok := errors.AsType[*fs.PathError](err); ok && inner.Path == path {
				err = inner.Err
			}
			return nil, unusable(path, err)
		}
	}
	if len(s.folders) == 0 {
		return s, nil
	}
	return s, s.complete()
}

func unusable(path string, err error) error {
	return &cluster.EnvironmentError{Doing: "start from " + path, Err: err}
}

func (s *Source) add(path string, alone bool) error {
	info, err := os.Stat(path)
	var d member.Database
	switch {
	case err != nil:
	case info.IsDir():
		var f *member.Folder
		if f, err = member.ExamineFolder(path); err == nil {
			s.folders, d = append(s.folders, f), f.Database
		}
	case !info.Mode().IsRegular():
		err = errors.New("it is neither a file nor a folder")
	case !alone:
		err = errors.New("it is a file: expected one snapshot, or the data folders of all members")
	default:
		s.snapshot = path
		d, err = member.Examine(path)
	}
	if at := strings.LastIndexByte(d.Version, '.'); at > 0 && minorOf(d.Version) > minorOf(s.Version) {
		s.Version = d.Version[:at]
	}
	s.bytes = max(s.bytes, d.Bytes)
	return err
}

// minorOf returns the 6 of 3.6 or 3.6.4; 0 = not known.
func minorOf(version string) (minor int) {
	_, _ = fmt.Sscanf(version, "3.%d", &minor)
	return minor
}

// newest is the folder that knows most about the cluster.
func (s *Source) newest() *member.Folder {
	return slices.MaxFunc(s.folders, func(a, b *member.Folder) int { return int(int64(a.Commit - b.Commit)) })
}

// complete returns an error unless there is exactly one folder for each member of a cluster.
func (s *Source) complete() error {
	newest := s.newest()
	for i, f := range s.folders {
		switch first := slices.IndexFunc(s.folders, func(other *member.Folder) bool { return other.Member == f.Member }); {
		case f.Cluster != newest.Cluster:
			return unusable(f.Path, fmt.Errorf("it belongs to another cluster than %s", newest.Path))
		case first < i:
			return unusable(f.Path, fmt.Errorf("it belongs to the same member as %s", s.folders[first].Path))
		case !slices.Contains(newest.Members, f.Member):
			return unusable(f.Path, fmt.Errorf("its member %x was removed from the cluster", f.Member))
		}
	}
	if n := len(newest.Members); n != len(s.folders) {
		return unusable(newest.Path, fmt.Errorf("its cluster has %d members, and there are folders of %d; "+
			"name those of all members, or start from its file member/snap/db as a snapshot", n, len(s.folders)))
	}
	return nil
}

// Folders is the number of data folders; 0 = it is a snapshot.
func (s *Source) Folders() int { return len(s.folders) }

// Outside returns an error if a folder that is going to be written is inside one of the originals.
func Outside(originals []string, dir string) error {
	for dir, _ = filepath.Abs(dir); ; dir = filepath.Dir(dir) {
		if resolved, err := filepath.EvalSymlinks(dir); err == nil { // otherwise, it doesn't exist yet
			dir = resolved
		}
		info, err := os.Stat(dir)
		for _, path := range originals {
			if original, wrong := os.Stat(path); err == nil && wrong == nil && os.SameFile(info, original) {
				return unusable(path, errors.New("the runs would be stored in it; choose another --store"))
			}
		}
		if dir == filepath.Dir(dir) {
			return nil
		}
	}
}

// fits returns an error if members with this release can't start from the source.
func (s *Source) fits(version string, nodes int) error {
	made, runs := minorOf(s.Version), minorOf(version)
	switch {
	case len(s.folders) > 0 && len(s.folders) != nodes:
		return unusable(s.name, fmt.Errorf("its cluster has %d members, and target.nodes is %d", len(s.folders), nodes))
	case made > runs && runs > 0:
		return unusable(s.name, fmt.Errorf("it is from etcd %s, which is newer than %s; choose its release with --etcd", s.Version, version))
	case len(s.folders) > 0 && made > 0 && runs > made+1:
		return unusable(s.name, fmt.Errorf("it is from etcd %s, and %s can't skip a minor version; choose its release with --etcd", s.Version, version))
	}
	return nil
}
