package procs

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// A log that grows beyond its limit keeps KeptBytes of its beginning and of its end, with the line gap between them.
const (
	DefaultLogBytes = 128 << 20
	KeptBytes       = 4 << 20
	gap             = "\n[whitewater: this log grew too large, so its middle is left out]\n"
	shortBytes      = int64(2*KeptBytes + len(gap))
	logLook         = 200 * time.Millisecond // between two looks at a log's size
)

// Log keeps a log from filling the disk. The process writes to the file itself and not to a pipe, so it never waits for the harness.
type Log struct {
	path     string
	limit    int64
	done     chan struct{}
	watching sync.WaitGroup
	begun    int64 // where the lines of this process begin; guarded by shortening
	cut      bool  // it was shortened while this process ran
}

// shortening is one lock for all logs, because processes may share one.
var shortening sync.RWMutex

// WatchLog limits a log of this size until Close is called.
func WatchLog(path string, size, limit int64) *Log {
	l := &Log{path: path, limit: logLimit(limit), begun: size, done: make(chan struct{})}
	l.watching.Go(func() { sleep.Every(l.done, logLook, func() { l.shortenAbove(l.limit) }) })
	return l
}

func logLimit(requested int64) int64 { return max(cmp.Or(requested, DefaultLogBytes), shortBytes) }

// Close is called when the process has ended.
func (l *Log) Close() {
	close(l.done)
	l.watching.Wait()
	if l.cut {
		l.limit = shortBytes
	}
	l.shortenAbove(l.limit)
}

// shortenAbove shortens the log if it is larger than the limit. If that fails, the log stays as long as it is.
func (l *Log) shortenAbove(limit int64) {
	if info, err := os.Stat(l.path); err != nil || info.Size() <= limit {
		return
	}
	shortening.Lock()
	defer shortening.Unlock()
	if removed, err := shorten(l.path); err == nil {
		l.cut = true
		if l.begun > KeptBytes {
			l.begun = max(KeptBytes, l.begun-removed)
		}
	}
}

// shorten moves the end of a file up to its beginning, and returns by how many bytes. Writers append, so they continue at the new end.
// What they write between the last read and the truncation is lost.
func shorten(path string) (removed int64, err error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil || size <= shortBytes {
		return 0, err
	}
	if _, err := file.WriteAt([]byte(gap), KeptBytes); err != nil {
		return 0, err
	}
	to := int64(KeptBytes + len(gap))
	const most = 2 * KeptBytes // with what is written during the copy, which may never end
	n, err := io.Copy(io.NewOffsetWriter(file, to), io.NewSectionReader(file, size-KeptBytes, most))
	if err != nil {
		return 0, err
	}
	return size - shortBytes, file.Truncate(to + n)
}

// Tail returns the last lines of the process, without those of earlier ones.
func (l *Log) Tail(lines int) []string {
	shortening.RLock()
	defer shortening.RUnlock()
	return tail(l.path, l.begun, lines)
}

// Shortened reports whether the middle of a log was left out.
func Shortened(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	found := make([]byte, len(gap))
	_, err = file.ReadAt(found, KeptBytes)
	return err == nil && string(found) == gap
}

// CopyLog creates a file with the lines of a log, each as change returns it. The lines include their ends.
func CopyLog(log io.Reader, path string, change func(line string) string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	in, out := bufio.NewReader(log), bufio.NewWriter(file)
	for err == nil {
		var line string
		line, err = in.ReadString('\n')
		if line != "" {
			_, _ = out.WriteString(change(line)) // Flush returns the error
		}
	}
	if err == io.EOF {
		err = nil
	}
	return errors.Join(err, out.Flush(), file.Close())
}
