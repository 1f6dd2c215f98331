package room

import (
	"fmt"
	"os"
	"time"
)

// TimeSyncs writes and syncs a block in dir 20 times, as a write-ahead log does, and returns how long each took.
func TimeSyncs(dir string) ([]time.Duration, error) {
	file, err := os.CreateTemp(dir, "fsync-probe-*")
	if err != nil {
		return nil, fmt.Errorf("fsync probe: %w", err)
	}
	defer os.Remove(file.Name())
	defer file.Close()
	var took []time.Duration
	block := make([]byte, 4096)
	for range 20 {
		begin := time.Now()
		if _, err := file.Write(block); err != nil {
			return nil, fmt.Errorf("fsync probe: %w", err)
		}
		if err := file.Sync(); err != nil {
			return nil, fmt.Errorf("fsync probe: %w", err)
		}
		took = append(took, time.Since(begin))
	}
	return took, nil
}
