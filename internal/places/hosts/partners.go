package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Question is for a process that answers.
type Question struct {
	Process int
	Bytes   []byte
	Within  time.Duration
}

// StartPartner starts the agent's own program as a process that answers questions, and returns its number.
func (a *Agent) StartPartner(c machine.Command, number *int) (err error) {
	if c.Path, err = os.Executable(); err != nil {
		return err
	}
	c.Log = "log"
	var partner *dialog.Partner
	p, err := a.host.StartWith(c, func(c procs.Command) (_ *procs.Process, err error) {
		if partner, err = dialog.Start(c); err != nil {
			return nil, err
		}
		return partner.Process, nil
	})
	if err != nil {
		return err
	}
	*number = a.add(c.Name, p)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.partners[*number] = partner
	return nil
}

// Ask asks a process that answers.
func (a *Agent) Ask(q Question, answer *[]byte) (err error) {
	a.mu.Lock()
	p := a.partners[q.Process]
	a.mu.Unlock()
	if p == nil {
		return fmt.Errorf("process %d doesn't accept control requests", q.Process)
	}
	ctx, cancel := context.WithTimeout(context.Background(), q.Within)
	defer cancel()
	*answer, err = p.Ask(ctx, q.Bytes)
	return err
}

// Partner is a process on a host that answers questions.
type Partner struct {
	host   *Host
	number int
}

// StartPartner implements cluster.Outpost.
func (h *Host) StartPartner(ctx context.Context, c machine.Command) (cluster.Partner, error) {
	number, err := call[int](ctx, h, "StartPartner", c)
	if err != nil {
		return nil, err
	}
	return &Partner{h, number}, nil
}

// Ask returns the answer to a question.
func (p *Partner) Ask(ctx context.Context, question []byte) ([]byte, error) {
	return call[[]byte](ctx, p.host, "Ask", Question{p.number, question, within(ctx)})
}

// Close ends the process. If the host is lost, its agent does so.
func (p *Partner) Close() error {
	_, err := callWithin[Report](p.host, signalTimeout, "Obey", Order{Process: p.number, Do: "kill", Within: signalTimeout})
	if errors.Is(err, errLost) {
		return nil
	}
	return err
}

// Lost reports whether the connection to the host has ended.
func (h *Host) Lost() bool {
	select {
	case <-h.lost:
		return true
	default:
		return false
	}
}
