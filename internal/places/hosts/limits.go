package hosts

import (
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// Limits implements machine.Process.
func (p *process) Limits() machine.Limits { return limits{p} }

// limits implements machine.Limits.
type limits struct{ *process }

func (l limits) Limit(r levers.Resource) error {
	_, err := l.ask(Order{Do: "limit", Resource: r})
	return err
}

func (l limits) Use(r levers.Resource) (has, most uint64, err error) {
	u, err := l.ask(Order{Do: "use", Resource: r})
	return u.Has, u.Most, err
}

func (l limits) Lift() error {
	_, err := l.ask(Order{Do: "lift"})
	return err
}
