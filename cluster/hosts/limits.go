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
	_, err := callBriefly[None](l.host, "Restrict", Limited{l.number, r})
	return err
}

func (l limits) Use(r levers.Resource) (has, most uint64, err error) {
	u, err := callBriefly[Used](l.host, "Use", Limited{l.number, r})
	return u.Has, u.Most, err
}

func (l limits) Lift() error {
	_, err := callBriefly[None](l.host, "Lift", Limited{Process: l.number})
	return err
}

// Limited is a process and one of its resources.
type Limited struct {
	Process  int
	Resource levers.Resource
}

// Used is how much a process has of a resource, and how much it may have.
type Used struct{ Has, Most uint64 }

// Restrict allows a process no more of a resource than it has.
func (a *Agent) Restrict(l Limited, _ *None) error {
	p, err := a.process(l.Process)
	if err != nil {
		return err
	}
	return p.Limits().Limit(l.Resource)
}

// Use returns how much a process has of a resource.
func (a *Agent) Use(l Limited, u *Used) error {
	p, err := a.process(l.Process)
	if err == nil {
		u.Has, u.Most, err = p.Limits().Use(l.Resource)
	}
	return err
}

// Lift removes the limits of a process.
func (a *Agent) Lift(l Limited, _ *None) error {
	p, err := a.process(l.Process)
	if err != nil {
		return err
	}
	return p.Limits().Lift()
}
