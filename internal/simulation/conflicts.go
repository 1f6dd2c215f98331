package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// ConflictsFile lists the Conflicts of a run that has looked for data races.
const ConflictsFile = "conflicts.json"

// Conflict is two accesses to the same memory, by goroutines without a common lock. One of them writes, and one holds some lock.
// It is only a data race if nothing else orders the two, which a run with a scenarios.Hold can show.
type Conflict struct {
	Member  string   `json:"member"`
	Earlier Accessed `json:"earlier"`
	Later   Accessed `json:"later"`
}

// Accessed is one side of a conflict.
type Accessed struct {
	scenarios.Access
	At time.Duration `json:"at"` // after the start of the simulation, to about a millisecond
	// Exclusive says that its goroutine held a lock other than a read lock.
	Exclusive bool `json:"exclusive,omitempty"`
	// NearLock says that one of its locks seems meant for this memory: it is in the same object, or was taken just above in the code.
	NearLock bool `json:"near_lock,omitempty"`
	// Main says that its goroutine is that of the function main.
	Main bool `json:"main,omitempty"`
}

// writeConflicts writes ConflictsFile from a run's notes.
func (p *prepared) writeConflicts(run *store.Run) error {
	all, err := p.conflictsIn(run.File(notesFile))
	if errors.Is(err, fs.ErrNotExist) { // no member has started
		return nil
	} else if err != nil {
		return fmt.Errorf("read the conflicts of the simulated run: %w", err)
	}
	text, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return os.WriteFile(run.File(ConflictsFile), text, 0o644)
}

// conflictsIn returns the conflicts in a file of notes.
func (p *prepared) conflictsIn(path string) ([]Conflict, error) {
	var failed error
	side := func(n *note, address uint64, at int64, guard wire.Guard) Accessed {
		a := Accessed{At: time.Unix(0, at).Sub(epoch), Exclusive: guard&wire.Exclusive != 0, NearLock: guard&wire.NearLock != 0, Main: guard&wire.Main != 0}
		known, err := n.by.program.accesses()
		if err == nil {
			a.Access, err = known.at(address)
		}
		failed = cmp.Or(failed, err)
		return a
	}
	all := []Conflict{}
	err := p.readNotes(path, func(n *note) {
		if n.Kind != wire.Conflict || !n.by.server {
			return
		}
		c := Conflict{n.by.name, side(n, n.Stack[0], n.At-n.A, wire.Guard(n.B>>8)), side(n, n.Stack[1], n.At, wire.Guard(n.B))}
		if c.Earlier.Function != "" && c.Later.Function != "" {
			all = append(all, c)
		}
	})
	return all, cmp.Or(err, failed)
}
