package hosts

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// HoldNext holds one connection of a link that starts on the host.
func (h hostLinks) HoldNext(from, to history.NodeID) (levers.Straggler, error) {
	number, err := callLink[int](h, "HoldNext", Link{From: from, To: to})
	if err != nil {
		return levers.Straggler{}, err
	}
	held := Link{Straggler: number}
	return levers.Straggler{
		Held: func() int64 {
			bytes, _ := callLink[int64](h, "Held", held) // a host that is lost holds nothing
			return bytes
		},
		Release: func() { _ = h.change("Release", held) }, // MendAll reports a host that is lost
	}, nil
}

// HoldNext holds one connection of a link, and returns the number by which Held and Release know it.
func (a *Agent) HoldNext(l Link, number *int) error {
	s, err := a.host.Fabric.HoldNext(l.From, l.To)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	*number = len(a.stragglers)
	a.stragglers = append(a.stragglers, s)
	return nil
}

// Held returns how many bytes wait in a connection that is held.
func (a *Agent) Held(l Link, bytes *int64) error {
	s, err := a.straggler(l.Straggler)
	if err == nil {
		*bytes = s.Held()
	}
	return err
}

// Release lets a connection go on.
func (a *Agent) Release(l Link, _ *None) error {
	s, err := a.straggler(l.Straggler)
	if err == nil {
		s.Release()
	}
	return err
}

func (a *Agent) straggler(number int) (levers.Straggler, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if number < 0 || number >= len(a.stragglers) {
		return levers.Straggler{}, fmt.Errorf("no connection with the number %d was held", number)
	}
	return a.stragglers[number], nil
}
