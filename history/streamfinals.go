package history

import (
	"context"
	"slices"
	"sync"
)

// finalReads holds the final reads of a file. They take most of the memory of a check with many keys, so all checks share one copy.
type finalReads struct {
	mu      sync.Mutex
	ops     []*Op
	assumed *Outcome // by the view that has read them
}

// Finals returns the final reads, without reading what came before them. They must not be changed.
func (s *Stream) Finals(ctx context.Context) (finals []*Op, err error) {
	if s.file == nil {
		err = s.EachOp(ctx, func(op *Op) {
			if op.Stage == Final {
				finals = append(finals, op)
			}
		})
		return finals, err
	}
	if s.file.firstFinal == Forever {
		return nil, nil
	}
	shared := &s.file.finals
	shared.mu.Lock()
	defer shared.mu.Unlock()
	if shared.ops == nil || shared.assumed != s.assumed {
		shared.ops = nil
		finals, err = s.readFinals(ctx)
		if err != nil {
			return nil, err
		}
		shared.ops, shared.assumed = finals, s.assumed
	}
	return slices.Clone(shared.ops), nil
}

// readFinals stores a value only once if several members have returned it.
func (s *Stream) readFinals(ctx context.Context) (finals []*Op, err error) {
	read, previous := 0, map[string]*Op{}
	err = s.readFile(ctx, selection{since: s.file.firstFinal}, func(p *Piece) error {
		read += len(p.Ops)
		for _, op := range p.Ops {
			if op.Stage != Final {
				continue
			}
			if other := previous[op.Request.Key]; other != nil && slices.Equal(other.Result.KVs, op.Result.KVs) {
				op.Request.Key, op.Result.KVs = other.Request.Key, other.Result.KVs
			}
			previous[op.Request.Key] = op
			finals = append(finals, op)
		}
		return nil
	})
	for _, op := range finals {
		op.ID += s.Ops - read
	}
	return finals, err
}
