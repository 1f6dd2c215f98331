package procs

import (
	"bytes"
	"errors"
	"io"
	"os"
	"time"
)

const (
	// chunkBytes limits how much of a spool is read at once. A longer line is split.
	chunkBytes = keptBytes
	// overlapBytes is how much is read again to notice that a spool was overwritten, as "echo >/dev/stderr" does.
	overlapBytes = 64
)

// LostOutput is the line of a log that stands for output which couldn't be copied there.
const LostOutput = "whitewater: some output of this process is missing here"

// spool is a file that receives one output stream of a process.
type spool struct {
	path       string
	limitBytes int64 // of the log

	offset   int64
	freed    int64  // the space before this offset
	overlap  []byte // what precedes the offset
	modified time.Time
	behind   bool   // the last read didn't reach the end
	lost     bool   // the file was removed
	pending  []byte // read, but not taken yet
}

// create returns a new file for the process. A child of an earlier process may still have the old one open.
func (s *spool) create() (*os.File, error) {
	s.remove()
	return os.OpenFile(s.path, os.O_CREATE|os.O_TRUNC|os.O_APPEND|os.O_WRONLY, 0o600)
}

func (s *spool) remove() { _ = os.Remove(s.path) } // a leftover only takes space

// read adds the next chunk to what is pending. It frees the space of a spool that has outgrown the log's limit.
func (s *spool) read() error {
	info, err := os.Stat(s.path)
	if errors.Is(err, os.ErrNotExist) {
		if !s.lost {
			s.pending = append(s.pending, "\n"+LostOutput+"\n"...)
		}
		s.lost, s.behind = true, false
		return nil
	}
	if err != nil || info.Size() == s.offset && info.ModTime().Equal(s.modified) {
		s.behind = false
		return err
	}
	file, err := os.OpenFile(s.path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	if s.overwritten(file) {
		s.offset, s.freed, s.overlap = 0, 0, nil
	}
	tooLarge := s.offset-s.freed > s.limitBytes
	if tooLarge && info.Size()-s.offset <= maxBacklogBytes {
		if err := punchHole(file, s.offset-overlapBytes); err == nil {
			s.freed, tooLarge = s.offset, false
		}
	}
	if tooLarge { // truncating drops what hasn't been read by then
		s.pending = append(s.pending, "\n"+LostOutput+"\n"...)
		s.offset = max(s.offset, info.Size()-chunkBytes/2)
	}
	chunk, err := io.ReadAll(io.NewSectionReader(file, s.offset, chunkBytes))
	if tooLarge {
		err = errors.Join(err, file.Truncate(0))
		s.offset, s.freed, s.overlap = 0, 0, nil
	} else if len(chunk) > 0 {
		s.offset += int64(len(chunk))
		s.overlap = bytes.Clone(chunk[max(0, len(chunk)-overlapBytes):])
	}
	s.pending = append(s.pending, chunk...)
	s.modified, s.behind = info.ModTime(), !tooLarge && s.offset < info.Size()
	return err
}

func (s *spool) overwritten(file *os.File) bool {
	found := make([]byte, len(s.overlap))
	n, _ := file.ReadAt(found, s.offset-int64(len(found))) // a short read differs, too
	return !bytes.Equal(found[:n], s.overlap)
}

// takeLines removes the complete lines from what is pending. If the process has ended, it completes the last one.
func (s *spool) takeLines(ended bool) []byte {
	end := bytes.LastIndexByte(s.pending, '\n') + 1
	last := ended && !s.behind
	if rest := len(s.pending) - end; rest >= chunkBytes || rest > 0 && last {
		s.pending = append(s.pending, '\n')
		end = len(s.pending)
	}
	lines := s.pending[:end:end]
	s.pending = s.pending[end:]
	return lines
}
