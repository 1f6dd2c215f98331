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
	Version string // of the cluster that made it: "3.5"; "" = not known. For a compressed snapshot, see ReadVersion.

	name     string // for messages
	bytes    int64  // that one member needs
	snapshot string
	archive  *member.Archive  // nil = the snapshot isn't compressed
	folders  []*member.Folder // of the voting members
	newest   *member.Folder   // the one that knows most about the cluster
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
		err = errors.New("it is neither a file nor a directory")
	case !alone:
		err = errors.New("it is a file: expected one snapshot, or the data directories of all members")
	default:
		s.snapshot = path
		if s.archive, err = member.ExamineArchive(path); s.archive != nil {
			d.Bytes = s.archive.Bytes
		} else if err == nil {
			d, err = member.Examine(path)
		}
	}
	s.madeBy(d.Version)
	s.bytes = max(s.bytes, d.Bytes)
	return err
}

// madeBy raises Version to a cluster version such as 3.5.0.
func (s *Source) madeBy(version string) {
	if at := strings.LastIndexByte(version, '.'); at > 0 && minorOf(version) > minorOf(s.Version) {
		s.Version = version[:at]
	}
}

// ReadVersion sets Version for a compressed snapshot. ExamineSource doesn't, because it may take as long as unpacking the file.
func (s *Source) ReadVersion() error {
	if s.archive == nil {
		return nil
	}
	version, err := s.archive.Version()
	if err != nil {
		return unusable(s.name, err)
	}
	s.madeBy(version)
	return nil
}

// minorOf returns the 6 of 3.6 or 3.6.4; 0 = not known.
func minorOf(version string) (minor int) {
	_, _ = fmt.Sscanf(version, "3.%d", &minor)
	return minor
}

// complete returns an error unless there is exactly one folder for each voting member of a cluster. It drops the folders of learners.
func (s *Source) complete() error {
	s.newest = slices.MaxFunc(s.folders, (*member.Folder).Compare)
	for i, f := range s.folders {
		switch first := slices.IndexFunc(s.folders, func(other *member.Folder) bool { return other.Member == f.Member }); {
		case f.Cluster != s.newest.Cluster:
			return unusable(f.Path, fmt.Errorf("it belongs to a different cluster than %s", s.newest.Path))
		case first < i:
			return unusable(f.Path, fmt.Errorf("it belongs to the same member as %s", s.folders[first].Path))
		case s.newest.Peer(f.Member) == nil:
			return unusable(f.Path, fmt.Errorf("its member %x was removed from the cluster", f.Member))
		}
	}
	s.folders = slices.DeleteFunc(s.folders, func(f *member.Folder) bool { return s.newest.Peer(f.Member).Learner })
	if err := s.enoughVoters(); err != nil {
		return unusable(s.newest.Path, err)
	}
	return nil
}

// enoughVoters returns an error unless the folders make a cluster that can run here. A member that never started has no folder, which is
// fine as long as the others are a quorum.
func (s *Source) enoughVoters() error {
	const orSnapshot = "start from its file member/snap/db as a snapshot"
	voters := 0
	var missing []string
	for _, p := range s.newest.Peers {
		if p.Learner {
			continue
		}
		voters++
		if p.Started && !slices.ContainsFunc(s.folders, func(f *member.Folder) bool { return f.Member == p.ID }) {
			missing = append(missing, fmt.Sprintf("%x", p.ID))
		}
	}
	switch given := len(s.folders); {
	case len(missing) > 0:
		return fmt.Errorf("its cluster has %d voting members, but directories were given for only %d; add the directory of %s, or %s",
			voters, given, strings.Join(missing, " and "), orSnapshot)
	case given <= voters/2:
		return fmt.Errorf("its cluster has no quorum, because only %d of its %d voting members ever started; %s", given, voters, orSnapshot)
	case given > slices.Max(sizes):
		return fmt.Errorf("its cluster has %d voting members, and at most %d can run here; %s", given, slices.Max(sizes), orSnapshot)
	}
	return nil
}

// Folders is the number of data folders of voting members; 0 = it is a snapshot.
func (s *Source) Folders() int { return len(s.folders) }

// mostLearners is the highest number of learners that any folder knows the cluster to have had at once. s may be nil.
func (s *Source) mostLearners() (n int) {
	if s == nil {
		return 0
	}
	for _, f := range s.folders {
		n = max(n, f.MostLearners)
	}
	return n
}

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
		return unusable(s.name, fmt.Errorf("its cluster has %d voting members, and target.nodes is %d", len(s.folders), nodes))
	case made > runs && runs > 0:
		return unusable(s.name, fmt.Errorf("it is from etcd %s, which is newer than %s; choose its release with --etcd", s.Version, version))
	case len(s.folders) > 0 && made > 0 && runs > made+1:
		return unusable(s.name, fmt.Errorf("it is from etcd %s, and %s can't skip a minor version; choose its release with --etcd", s.Version, version))
	}
	return nil
}
