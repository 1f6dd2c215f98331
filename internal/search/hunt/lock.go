package hunt

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/machine/filelock"
	"github.com/whitewater-kv/whitewater/reports"
)

// claim returns the hunt that the options ask for, and its folder, which stays locked until it is closed. Two processes that continued one
// hunt would overwrite each other's findings, and remove each other's runs.
func (s Store) claim(opts Options) (*State, *os.File, error) {
	state, err := s.choose(opts)
	if err != nil {
		return nil, nil, err
	}
	lock, err := s.lockFolder(state)
	if err != nil {
		err = fmt.Errorf("open the hunt in %s: %w", s.folder(state), err)
		return nil, nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: err}
	}
	return state, lock, nil
}

// lockTimeout is how long a hunt waits for its lock, because Store.Running holds that for a moment.
const lockTimeout = 200 * time.Millisecond

func (s Store) lockFolder(state *State) (*os.File, error) {
	if !state.stored {
		if err := s.createFolder(state); err != nil {
			return nil, err
		}
	}
	lock, err := os.Open(s.folder(state))
	if err != nil {
		return nil, err
	}
	briefly, cancel := context.WithTimeout(context.Background(), lockTimeout)
	defer cancel()
	if filelock.Wait(briefly, lock) == nil {
		return lock, nil
	}
	lock.Close()
	return nil, errors.New("another process is running this hunt; wait for it, or choose another --seed")
}

// createFolder makes the folder of a new hunt. If another one with the same seed began in the same second, the name gets a number.
func (s Store) createFolder(state *State) error {
	if err := os.MkdirAll(filepath.Dir(s.folder(state)), 0o755); err != nil {
		return err
	}
	for name, n := state.name, 2; ; n++ {
		if err := os.Mkdir(s.folder(state), 0o700); !errors.Is(err, fs.ErrExist) {
			return err
		}
		state.name = fmt.Sprint(name, "-", n)
	}
}
