package target

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/antithesis"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

const (
	// assertionsName is the file to which a member's Antithesis SDK writes. It is beside the data, so no fault of the disk reaches it.
	assertionsName = "assertions.jsonl"
	fetchTimeout   = 10 * time.Second
)

// assertionLog follows what one member reports about its assertions. The lines have no times, so it notes when it found them.
type assertionLog struct {
	member *members.Member
	since  func() time.Duration
	here   bool // the member writes to the run's folder, so the file needn't be fetched

	mu      sync.Mutex
	reports antithesis.Reports
	offset  int64         // of the first line that wasn't read
	looked  time.Duration // when the file had no more than that
}

// followAssertions has a member's SDK, if it uses one, write to a file.
func (r *system) followAssertions(m *members.Member) *assertionLog {
	folder := filepath.Join(m.Machine.Describe().Folder, m.Name)
	dir, _ := filepath.Abs(m.Dir) // without it, the file is fetched
	l := &assertionLog{member: m, since: r.spec.Since, here: folder == dir}
	for _, goal := range r.Goals {
		l.reports.Add(goal)
	}
	if _, own := r.Env[antithesis.Variable]; !own {
		m.Env = append(m.Env, antithesis.Variable+"="+filepath.Join(folder, assertionsName))
		m.Restarting = l.takeAll
	}
	return l
}

// look reads the new lines, if that is cheap.
func (l *assertionLog) look() {
	if l.here {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.read(false)
	}
}

// takeAll reads the last lines of a process that has ended, and empties the file. Some versions of the SDK would do that when the next one starts.
func (l *assertionLog) takeAll() {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fetch(ctx); l.read(true) && l.member.WriteFile(ctx, assertionsName, "") == nil {
		l.offset = 0
	}
}

// all returns what the member has reported so far.
func (l *assertionLog) all(ctx context.Context) []history.Assertion {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.fetch(ctx)
	l.read(false)
	all := l.reports.All()
	if redact := l.member.Redact; redact != nil {
		for i := range all {
			all[i].Details = redact(all[i].Details)
		}
	}
	return all
}

// fetch copies the file from the member's machine. An error only counts if the file is known to exist, because most servers write none.
func (l *assertionLog) fetch(ctx context.Context) {
	if l.here {
		return
	}
	if err := l.member.Machine.Fetch(ctx, filepath.Join(l.member.Name, assertionsName)); err != nil && l.offset > 0 {
		l.reports.Miss(l.since(), err.Error())
	}
}

// read reads the new lines, and reports whether the file exists.
func (l *assertionLog) read(ended bool) bool {
	before, now := l.looked, l.since()
	l.looked = now
	file, err := os.Open(filepath.Join(l.member.Dir, assertionsName))
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			l.reports.Miss(now, err.Error())
		}
		return false
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		l.reports.Miss(now, err.Error())
		return true
	}
	if size < l.offset { // another process of the member has emptied it
		l.offset = 0
	}
	if size > l.offset {
		l.offset += l.reports.Read(io.NewSectionReader(file, l.offset, size-l.offset), ended, before, l.since())
	}
	return true
}
