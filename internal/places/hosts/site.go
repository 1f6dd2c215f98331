package hosts

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

// ErrPowerCuts is the error for a Spec.Written, which only works on the harness's machine.
var ErrPowerCuts = errors.New("power cuts of members on other hosts aren't possible: Whitewater can't access their disks")

// OpenSite connects to the spec's Hosts by SSH. Those that get no member are for load generators. It is a value for cluster.Spec.Site.
func OpenSite(ctx context.Context, spec cluster.Spec) (*cluster.Site, error) {
	if spec.Written != nil {
		return nil, fmt.Errorf("launch: %w", ErrPowerCuts)
	}
	dial := func(ctx context.Context, i int) (cluster.Outpost, error) {
		h, err := Dial(ctx, spec.Hosts[i], filepath.Join(spec.NodesDir(), fmt.Sprintf("ssh-%d.log", i+1)), spec.Own)
		if err != nil {
			return nil, err
		}
		h.Mirror = spec.NodesDir()
		return h, nil
	}
	used := min(len(spec.Hosts), spec.Nodes)
	return Connect(ctx, used, len(spec.Hosts)-used, dial)
}

// Connect returns a site of machines that dial opens by their number: first those for members, all at once, and then the spare ones,
// each when a load generator needs it. Without spare ones, generators take turns on the members' machines.
func Connect(ctx context.Context, used, spare int, dial func(context.Context, int) (cluster.Outpost, error)) (*cluster.Site, error) {
	all, errs := make([]*connection, used+spare), make([]error, used)
	for i := range all {
		all[i] = new(connection)
	}
	parallel.Do(all[:used], func(i int, c *connection) { _, errs[i] = c.open(ctx, i, dial) })
	if err := errors.Join(errs...); err != nil {
		return nil, errors.Join(err, closeAll(all))
	}
	site := &cluster.Site{Close: func() error { return closeAll(all[used:]) }}
	for i := range used {
		site.Machines = append(site.Machines, all[i].machine)
	}
	site.Outpost = func(ctx context.Context, number int) (cluster.Outpost, error) {
		first, count := used, spare
		if spare == 0 {
			first, count = 0, used
		}
		i := first + number%count
		return all[i].open(ctx, i, dial)
	}
	return site, nil
}

// connection is a machine that is dialed at most once.
type connection struct {
	once    sync.Once
	machine cluster.Outpost
	err     error
}

func (c *connection) open(ctx context.Context, i int, dial func(context.Context, int) (cluster.Outpost, error)) (cluster.Outpost, error) {
	c.once.Do(func() { c.machine, c.err = dial(ctx, i) })
	return c.machine, c.err
}

// closeAll closes all at the same time, because each host that doesn't answer takes closeTimeout.
func closeAll(all []*connection) error {
	return parallel.Try(all, func(c *connection) error {
		c.once.Do(func() { c.err = errLost }) // which waits for a dial that has begun
		if c.err != nil {
			return nil
		}
		return c.machine.Close()
	})
}
