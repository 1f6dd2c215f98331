package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

// gatherFor is how long a change of a link waits for others. Chaos Mesh needs seconds for each resource, but one can disturb many links.
const gatherFor = 20 * time.Millisecond

// Packets is the cluster.Packets lever: it disturbs the packets between members' pods.
type Packets struct {
	Mesh *Mesh
	// Seen returns how many packets from one member to another were lost, repeated, or reordered until now, as far as the sender's kernel knows.
	Seen func(from, to history.NodeID) int64

	mu   sync.Mutex // guards want and next
	want map[link]cluster.Disturbance
	next *change

	setting sync.Mutex // held while resources change; guards active
	active  map[string]running
}

// Network is a cluster.Network whose links also need the pods' network.
type Network struct {
	cluster.Network
	Mesh *Mesh
}

// MendAll implements cluster.Network. It returns an error if the members may still suffer from a fault of Chaos Mesh.
func (n Network) MendAll() error { return errors.Join(n.Network.MendAll(), n.Mesh.left()) }

type link struct{ from, to history.NodeID }

// change is a change of several links, which is made at once.
type change struct {
	links []link
	done  chan struct{}
	err   error // valid once done is closed
}

// running is a fault in the cluster.
type running struct {
	fault
	name string
}

// Disturb implements cluster.Packets. Calls at the same time share resources.
func (p *Packets) Disturb(from, to history.NodeID, d cluster.Disturbance) error {
	c := p.join(link{from, to}, d)
	<-c.done
	return c.err
}

// Disturbed implements cluster.Packets.
func (p *Packets) Disturbed(from, to history.NodeID) int64 { return p.Seen(from, to) }

// join adds a link to the next change.
func (p *Packets) join(l link, d cluster.Disturbance) *change {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.want == nil {
		p.want, p.active = map[link]cluster.Disturbance{}, map[string]running{}
	}
	if d == (cluster.Disturbance{}) {
		delete(p.want, l)
	} else {
		p.want[l] = d
	}
	if p.next == nil {
		c := &change{done: make(chan struct{})}
		p.next = c
		time.AfterFunc(gatherFor, func() { p.make(c) })
	}
	p.next.links = append(p.next.links, l)
	return p.next
}

// make makes a change. If that fails, none of its links stays disturbed.
func (p *Packets) make(c *change) {
	defer close(c.done)
	p.setting.Lock()
	defer p.setting.Unlock()
	p.mu.Lock()
	p.next = nil
	want := maps.Clone(p.want)
	p.mu.Unlock()
	if c.err = p.set(want); c.err == nil {
		return
	}
	p.mu.Lock()
	for _, l := range c.links {
		delete(want, l)
		delete(p.want, l)
	}
	p.mu.Unlock()
	c.err = errors.Join(c.err, p.set(want))
}

// set starts the faults that are missing, and then ends those that are no longer wanted, so that a link in both isn't healed in between.
func (p *Packets) set(want map[link]cluster.Disturbance) error {
	ctx := context.Background() // each fault has its own time limit
	wanted, missing := map[string]bool{}, []cut{}
	for _, c := range group(want) {
		wanted[c.String()] = true
		if _, ok := p.active[c.String()]; !ok {
			missing = append(missing, c)
		}
	}
	started, errs := make([]running, len(missing)), make([]error, len(missing))
	parallel.Do(missing, func(i int, c cut) {
		f := p.Mesh.network(c)
		name, err := p.Mesh.start(ctx, f)
		started[i], errs[i] = running{f, name}, err
	})
	for i, c := range missing {
		if errs[i] == nil {
			p.active[c.String()] = started[i]
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return p.end(ctx, wanted)
}

// end ends all faults that aren't wanted.
func (p *Packets) end(ctx context.Context, wanted map[string]bool) error {
	var stale []running
	for key, r := range p.active {
		if !wanted[key] {
			stale = append(stale, r)
			delete(p.active, key)
		}
	}
	return parallel.Try(stale, func(r running) error { return p.Mesh.end(ctx, r.fault, r.name, healTimeout) })
}

// cut is a set of links that one resource can disturb: those from each member of one group to each of another.
type cut struct {
	from, to []history.NodeID
	both     bool // and back
	cluster.Disturbance
}

func (c cut) String() string { return fmt.Sprintf("%v %v %v %+v", c.from, c.to, c.both, c.Disturbance) }

// group returns few cuts that together have all links.
func group(want map[link]cluster.Disturbance) (cuts []cut) {
	links := slices.SortedFunc(maps.Keys(want), func(a, b link) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var rows []cut // one for each sender and disturbance
	for _, l := range links {
		i := slices.IndexFunc(rows, func(c cut) bool { return c.from[0] == l.from && c.Disturbance == want[l] })
		if i < 0 {
			i, rows = len(rows), append(rows, cut{from: []history.NodeID{l.from}, Disturbance: want[l]})
		}
		rows[i].to = append(rows[i].to, l.to)
	}
	for _, row := range rows {
		i := slices.IndexFunc(cuts, func(c cut) bool { return slices.Equal(c.to, row.to) && c.Disturbance == row.Disturbance })
		if i < 0 {
			cuts = append(cuts, row)
			continue
		}
		cuts[i].from = append(cuts[i].from, row.from...)
	}
	for i := 0; i < len(cuts); i++ {
		back := slices.IndexFunc(cuts, func(c cut) bool {
			return slices.Equal(c.from, cuts[i].to) && slices.Equal(c.to, cuts[i].from) && c.Disturbance == cuts[i].Disturbance
		})
		if back > i {
			cuts[i].both = true
			cuts = slices.Delete(cuts, back, back+1)
		}
	}
	return cuts
}
