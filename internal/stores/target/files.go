package target

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// inData begins the names in Store.Files that belong in the data directory.
const inData = "{data}/"

// writeFiles writes a member's files. If the member resumes after a power cut, its data directory stays as the cut has left it.
// If it only changes its build, so do the files that both builds give it with the same text, because it may have edited them.
func (r *system) writeFiles(ctx context.Context, p *prober, files map[string]string, data dataState) error {
	m, given := p.member, maps.Clone(files)
	delete(given, "args")
	resumes := data == keepingData || r.resumed && hasData(m.Dir)
	var before map[string]string
	if last := p.files.Swap(&given); last != nil && data == keepingData {
		before = *last
	}
	for name := range before {
		if _, stays := files[name]; !stays && !strings.HasPrefix(name, inData) {
			_ = os.Remove(filepath.Join(m.Dir, name)) // the member may have removed it
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		var err error
		old, had := before[name]
		switch base, isData := strings.CutPrefix(name, inData); {
		case had && old == files[name]:
		case !isData:
			err = m.WriteFile(ctx, name, files[name])
		case !resumes:
			err = r.writeDataFile(ctx, m, base, files[name])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writeDataFile bypasses the member's disk, so no power loss can undo the write. It adds the file to the log of file operations, from which
// the check of power cuts rebuilds that disk.
func (r *system) writeDataFile(ctx context.Context, m *members.Member, name, text string) error {
	if err := m.WriteFile(ctx, filepath.Join(machine.Data, name), text); err != nil {
		return err
	}
	r.recordWrites(m, []writelog.Op{
		{Kind: writelog.Create, Path: name},
		{Kind: writelog.Write, Path: name, Data: []byte(text)},
		{Kind: writelog.Sync, Path: name},
		{Kind: writelog.SyncDir, Path: "."},
	}...)
	return nil
}

// recordWrites adds operations to the log of file operations, if there is one.
func (r *system) recordWrites(m *members.Member, ops ...writelog.Op) {
	if r.spec.Written == nil {
		return
	}
	for _, op := range ops {
		op.Node, op.At = m.ID(), r.spec.Since()
		r.spec.Written(op)
	}
}

// wroteData reports whether a member's data directory has any file that doesn't come from the target file.
func (s *Store) wroteData(member string) bool {
	entries, _ := os.ReadDir(filepath.Join(member, machine.Data)) // a missing directory has no files
	return slices.ContainsFunc(entries, func(entry os.DirEntry) bool {
		_, given := s.Files[inData+entry.Name()]
		return !given
	})
}
