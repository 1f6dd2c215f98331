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

// A log that grows beyond its limit keeps keptBytes of its beginning and of its end, with the line gap and the middle's crash
// reports between them.
const (
	defaultLogBytes = 128 << 20
	keptBytes       = 4 << 20
	gap             = "\n[whitewater: this log grew too large, so its middle is left out]\n"
	shortBytes      = int64(2*keptBytes + len(gap))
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

// searching is held for the whole work of shortening a log. The search of its middle takes long, and holds up no reader or writer.
var searching sync.Mutex

// WatchLog limits a log of this size until Close is called.
func WatchLog(path string, size, limit int64) *Log {
	l := &Log{path: path, limit: logLimit(limit), begun: size, done: make(chan struct{})}
	l.watching.Go(func() { sleep.Every(l.done, logLook, func() { l.shortenAbove(l.limit) }) })
	return l
}

func logLimit(requested int64) int64 { return max(cmp.Or(requested, defaultLogBytes), shortBytes) }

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
	isShort := func() bool {
		info, err := os.Stat(l.path)
		return err != nil || info.Size() <= limit
	}
	if isShort() {
		return
	}
	searching.Lock()
	defer searching.Unlock()
	if isShort() { // another process with the same log was faster
		return
	}
	file, err := os.OpenFile(l.path, os.O_RDWR, 0)
	if err != nil {
		return
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return
	}
	end := size - keptBytes
	reports := crashReports(file, keptBytes, end)
	shortening.Lock()
	defer shortening.Unlock()
	if removed, err := replaceMiddle(file, end, reports); err == nil {
		l.cut = true
		if l.begun > keptBytes {
			l.begun = max(keptBytes, l.begun-removed)
		}
	}
}

// maxBacklogBytes limits how much may be written during a search of the log. Otherwise, a process could outrun every search.
const maxBacklogBytes = defaultLogBytes

// replaceMiddle puts the gap and some crash reports between a file's beginning and the part from end on. It returns by how many bytes that
// part has moved. Writers append, so they continue at the new end. The merger waits until then, but what a process writes to the log
// itself between the last read and the truncation is lost.
func replaceMiddle(file *os.File, end int64, reports []byte) (removed int64, err error) {
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return 0, err
	}
	if size-end > maxBacklogBytes {
		end, reports = size-keptBytes, append(reports, LostOutput+"\n"...)
	}
	middle := append([]byte(gap), reports...)
	to := keptBytes + int64(len(middle))
	if to > end {
		return 0, errors.New("nothing can be left out")
	}
	if _, err := file.WriteAt(middle, keptBytes); err != nil {
		return 0, err
	}
	most := size - end + maxBacklogBytes // with what is written during the copy, which may never end
	n, err := io.Copy(io.NewOffsetWriter(file, to), io.NewSectionReader(file, end, most))
	if err != nil {
		return 0, err
	}
	if n == most {
		lost, _ := file.WriteAt([]byte("\n"+LostOutput+"\n"), to+n) // it overwrites what is there, so it needs no space
		n += int64(lost)
	}
	return end - to, file.Truncate(to + n)
}

// Tail returns the last lines of the process, without those of earlier ones.
func (l *Log) Tail(lines int) []string {
	shortening.RLock()
	defer shortening.RUnlock()
	return tail(l.path, l.begun, lines)
}

// tailAfter is Tail without the lines before a position. It also returns the position of the log's end.
func (l *Log) tailAfter(from int64, lines int) (found []string, end int64) {
	shortening.RLock()
	defer shortening.RUnlock()
	if info, err := os.Stat(l.path); err == nil {
		end = info.Size()
	}
	if from > end { // the log has been shortened
		from = 0
	}
	return tail(l.path, max(l.begun, from), lines), end
}

// Shortened reports whether the middle of a log was left out.
func Shortened(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	found := make([]byte, len(gap))
	_, err = file.ReadAt(found, keptBytes)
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
