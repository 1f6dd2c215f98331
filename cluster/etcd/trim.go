package etcd

import (
	"bytes"
	"errors"
	"io"
	"os"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
)

// trimWAL frees the unused space that a stopped member reserved for its log: 64 MiB for the current segment and as much
// for the next. The member can start again, because the last segment still ends after its last record.
func trimWAL(folder string) error {
	var errs []error
	for _, path := range glob.In(folder, "*.tmp") {
		errs = append(errs, os.Remove(path))
	}
	for _, path := range glob.In(folder, "*.wal") {
		errs = append(errs, trimZeros(path))
	}
	return errors.Join(errs...)
}

// block is the number of bytes to read at a time. As many zeros are kept after the last byte that isn't zero, because a
// record may end in zeros.
const block = 64 << 10

// trimZeros removes the zeros at the end of a file.
func trimZeros(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	end, buffer, zeros := endOfData(f, size), make([]byte, block), make([]byte, block)
	for end > 0 {
		from := max(0, end-block)
		part := buffer[:end-from]
		if _, err := f.ReadAt(part, from); err != nil {
			return errors.Join(err, f.Close())
		}
		if !bytes.Equal(part, zeros[:len(part)]) {
			break
		}
		end = from
	}
	return errors.Join(f.Truncate(min(size, end+block)), f.Close())
}

// endOfData leaves out the blocks at the end of a file that were never written, as far as the file system knows them. Reading them would take
// a good part of a short run.
func endOfData(f *os.File, size int64) int64 {
	const seekData, seekHole = 3, 4 // on Linux
	hole, err := f.Seek(0, seekHole)
	if err != nil || !platform.Linux {
		return size
	}
	if _, err := f.Seek(hole, seekData); !errors.Is(err, syscall.ENXIO) {
		return size
	}
	return size - (size-hole)/block*block
}
