package store

import (
	"os"
	"runtime"
)

// reserveBytes is enough for the end of a usual history, and for its verdict.
const reserveBytes = 4 << 20

// reserve takes room on a folder's disk, or returns nil if it can't. The file has no name, so it ends with the process at the latest.
func reserve(folder string) *os.File {
	if runtime.GOOS == "windows" { // an open file can't be removed there
		return nil
	}
	file, err := os.CreateTemp(folder, ".partial-*")
	if err != nil {
		return nil
	}
	if os.Remove(file.Name()) != nil || occupy(file) != nil {
		file.Close()
		return nil
	}
	return file
}

// occupy gives an empty file reserveBytes of the disk. It only writes them if the file system can't allocate them otherwise.
func occupy(file *os.File) (err error) {
	if allocate(file, reserveBytes) == nil {
		return nil
	}
	zeros := make([]byte, 64<<10)
	for n := 0; n < reserveBytes && err == nil; n += len(zeros) {
		_, err = file.Write(zeros)
	}
	return err
}

// FreeReserve frees the room that a new run has set aside, so that it can be stored on a disk that has filled up. It reports whether there
// was any.
func (r *Run) FreeReserve() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.reserve == nil {
		return false
	}
	r.reserve.Close() // its contents don't matter
	r.reserve = nil
	return true
}
