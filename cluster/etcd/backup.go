package etcd

import (
	"context"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
)

// backup is an uncompressed snapshot that members start from.
type backup struct {
	path  string
	flags []string // that the restore needs
}

const skipHashCheck = "--skip-hash-check"

// prepareSnapshot gets everything ready to restore the source, if it is a snapshot. Bad data is refused before the tool is built.
func (s *system) prepareSnapshot(ctx context.Context) (err error) {
	switch {
	case s.source.snapshot == "":
		return nil
	case s.rehearses():
		if err := s.readBackup(ctx); err != nil {
			return err
		}
	default: // a fill has no checksum
		s.backup = backup{s.source.snapshot, []string{skipHashCheck}}
	}
	s.tool, err = s.restorer(ctx)
	return err
}

// readBackup unpacks the user's snapshot if necessary, checks it as a real restore would, and notes what must survive.
func (s *system) readBackup(ctx context.Context) error {
	source := s.source
	s.backup.path = source.snapshot
	if source.archive != nil {
		s.backup.path = filepath.Join(s.spec.NodesDir(), snapshotName)
		if err := source.archive.Unpack(ctx, s.backup.path); err != nil {
			return unusable(source.name, err)
		}
	}
	d, err := member.Examine(s.backup.path)
	if err == nil {
		err = d.CheckIntegrity(s.backup.path)
	}
	if err == nil {
		s.before, err = member.ReadContents(s.backup.path, s.marker())
	}
	if err != nil {
		return unusable(source.name, err)
	}
	if !d.HasChecksum() {
		s.backup.flags = []string{skipHashCheck}
		s.note("%s has no checksum, like a copy of member/snap/db: a real restore needs %s, and damage to its values can't be detected",
			filepath.Base(source.name), skipHashCheck)
	}
	source.madeBy(d.Version) // which wasn't known before an archive was unpacked
	return source.fits(s.version, len(s.order))
}

// removeUnpacked removes the unpacked snapshot, if there is one.
func (s *system) removeUnpacked() {
	if s.source.archive != nil {
		os.Remove(filepath.Join(s.spec.NodesDir(), snapshotName))
	}
}
