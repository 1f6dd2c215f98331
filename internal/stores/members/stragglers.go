package members

import (
	"errors"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// holder is a machine.Links that can hold single connections.
type holder interface {
	HoldNext(from, to history.NodeID) (levers.Straggler, error)
}

// holdNext implements cluster.Cluster.HoldNext. If the two members are on different machines, each of those may hold a connection.
func (n networkLever) holdNext(from, to history.NodeID) (levers.Straggler, error) {
	var parts []levers.Straggler
	all := levers.Straggler{
		Held: func() (bytes int64) {
			for _, part := range parts {
				bytes += part.Held()
			}
			return bytes
		},
		Release: func() {
			for _, part := range parts {
				part.Release()
			}
		},
	}
	for _, links := range n.carriers(from, to) {
		h, can := links.(holder)
		if !can {
			all.Release()
			return levers.Straggler{}, errors.New("this machine can't stall individual connections")
		}
		part, err := h.HoldNext(from, to)
		if err != nil {
			all.Release()
			return levers.Straggler{}, err
		}
		parts = append(parts, part)
	}
	return all, nil
}
