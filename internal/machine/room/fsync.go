package room

import (
	"fmt"
	"os"
	"time"
)

// SyncProbe measures a disk by appending to a file and syncing it, as a write-ahead log does.
type SyncProbe struct{ file *os.File }

// OpenSyncProbe returns a probe for the disk that has dir. The caller must close it.
func OpenSyncProbe(dir string) (*SyncProbe, error) {
	file, err := os.CreateTemp(dir, ".fsync-probe-*")
	if err != nil {
		return nil, fmt.Errorf("fsync probe: %w", err)
	}
	os.Remove(file.Name()) // so that nothing is left, however the program ends
	return &SyncProbe{file}, nil
}

// Sync returns how long it takes to make one more byte durable.
func (p *SyncProbe) Sync() (time.Duration, error) {
	began := time.Now()
	if _, err := p.file.Write([]byte{0}); err != nil {
		return 0, fmt.Errorf("fsync probe: %w", err)
	}
	if err := p.file.Sync(); err != nil {
		return 0, fmt.Errorf("fsync probe: %w", err)
	}
	return time.Since(began), nil
}

// Close releases the probe's file.
func (p *SyncProbe) Close() {
	p.file.Close()
	os.Remove(p.file.Name()) // Windows can't remove an open file
}

// TimeSyncs probes the disk that has dir 20 times, and returns how long each sync took.
func TimeSyncs(dir string) ([]time.Duration, error) {
	probe, err := OpenSyncProbe(dir)
	if err != nil {
		return nil, err
	}
	defer probe.Close()
	took := make([]time.Duration, 20)
	for i := range took {
		if took[i], err = probe.Sync(); err != nil {
			return nil, err
		}
	}
	return took, nil
}
