package powercut

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/images"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/stores/view"
)

// Limits of the power cuts that are tried with a store whose files can't be read.
const (
	realCuts      = 12
	simulatedCuts = 24 // waiting for an election costs little there
	keysPerCut    = 64
	longestValue  = 200             // of what is recorded of a wrong one
	askTimeout    = 2 * time.Second // for one request
	// cutKey is written after each start. A Raft leader only commits the entries of earlier terms together with one of its own.
	cutKey = "whitewater-power-cut"
	// cutLogsDir has what the members logged after the power cut that went wrong.
	cutLogsDir = "power-cut-logs"
)

// sample starts the members after some power cuts, and reads what they have. It ends with the first one after which something is wrong.
func (c *Check) sample(ctx context.Context) error {
	h := c.History
	if h.Meta.Lossy {
		return nil
	}
	steps, err := c.steps()
	if err != nil {
		return err
	}
	most := realCuts
	if h.Meta.Simulated {
		most = simulatedCuts
	}
	for n, m := range checker.SamplePowerCuts(h, steps, most, seed.Seed(h.Meta.Seed).Stream("power cuts", 0)) {
		cut := images.Cut{Since: ready(h), At: m.At}
		if m.Torn {
			cut.Rng = seed.Seed(h.Meta.Seed).Stream("torn power cut", n)
		}
		starts, err := c.startAfter(ctx, cut, checker.Promises(h, m.At, keysPerCut))
		if err != nil {
			return err
		}
		wrong := false
		for _, e := range h.Evidence {
			start := starts[e.Node]
			start.At, start.Op, start.Torn = m.At, m.Last.ID, m.Torn
			e.Disk.Starts, wrong = append(e.Disk.Starts, start), wrong || !start.Kept
			if start.Ended {
				err = c.blameCut(ctx, e.Disk, m.At)
			}
		}
		if wrong {
			return err
		}
	}
	return nil
}

// steps reads the file operations by which moments are chosen.
func (c *Check) steps() (all []checker.FileStep, err error) {
	log, err := c.Folder.Unpack(FileLogFile)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	_, err = writelog.Read(log, func(op writelog.Op) error {
		if op.Kind != writelog.Write {
			all = append(all, checker.FileStep{
				At: op.At, Node: op.Node, Sync: op.Kind.IsSync(), What: fmt.Sprint(op.Kind, " ", op.Path),
			})
		}
		return nil
	})
	slices.SortStableFunc(all, func(a, b checker.FileStep) int { return cmp.Compare(a.At, b.At) })
	return all, err
}

// blameCut marks the disk of a member that didn't start as damaged, if the members do start when the power cut loses nothing. Otherwise, the
// cause may be that they were started in another directory.
func (c *Check) blameCut(ctx context.Context, disk *history.Disk, at time.Duration) error {
	starts, err := c.startAfter(ctx, images.Cut{Since: at + 1, At: at}, nil)
	for _, e := range c.History.Evidence {
		if !starts[e.Node].Kept {
			return err
		}
	}
	disk.Damage = append(disk.Damage, history.DiskDamage{At: at, Why: "the member starts if none of its writes up to that point are lost"})
	return nil
}

// startAfter starts all members from the disks that a power cut leaves, and returns what each of them did.
func (c *Check) startAfter(ctx context.Context, cut images.Cut, promises []*checker.Promise) (starts map[history.NodeID]history.DiskStart, err error) {
	spec, err := c.restore(cut)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(c.keepLogs(spec.Dir, starts), os.RemoveAll(spec.Dir)) }()
	var programs *clients.Pool
	if began := time.Now(); c.Client != nil {
		programs = &clients.Pool{Program: *c.Client, Dir: filepath.Join(spec.Dir, "clients"), Timeout: askTimeout, Own: c.Folder.Own,
			Now: func() time.Duration { return time.Since(began) }}
		spec.Program = programs.ForDriver()
		defer programs.CloseIdle()
	}
	launching, cancel := context.WithTimeout(ctx, 2*c.History.Meta.RecoveryTime())
	defer cancel()
	members, err := c.Driver.Launch(launching, spec)
	if err != nil {
		return c.failedStarts(err), nil
	}
	defer members.Close()
	dial := members.Dial
	if programs != nil {
		followed := slices.ContainsFunc(c.History.Ops, func(op history.Op) bool { return op.Result.By != "" })
		route := leaders.Route{Nodes: members.Nodes, Addresses: members.Addresses, Reads: followed, Writes: followed}
		programs.Reach, dial = members.Reach, leaders.NewFinder(route).Follow(programs.DialBest)
		dial = view.View{Prefix: c.History.Meta.KeyPrefix}.Dial(dial)
	}
	answers := parallel.Map(members.Nodes, func(node history.NodeID) history.DiskStart { return c.askFor(ctx, dial, node, promises) })
	starts = map[history.NodeID]history.DiskStart{}
	for i, node := range members.Nodes {
		starts[node] = answers[i]
	}
	evidence, _ := members.Collect(ctx) // without it, a member that has exited counts as one that didn't answer
	for _, e := range evidence {
		if len(e.Exits) > 0 {
			starts[e.Node] = history.DiskStart{Error: e.Exits[0].Status, Ended: true, Tail: strings.Join(e.Exits[0].Tail, "\n")}
		}
	}
	return starts, nil
}

// keepLogs moves the logs of a start that went wrong into the run's directory, unless that has those of an earlier one.
func (c *Check) keepLogs(dir string, starts map[history.NodeID]history.DiskStart) error {
	if !slices.ContainsFunc(slices.Collect(maps.Values(starts)), func(s history.DiskStart) bool { return !s.Kept }) {
		return nil
	}
	kept := c.Folder.File(cutLogsDir)
	err := os.Mkdir(kept, 0o755)
	for _, node := range c.History.Meta.Nodes {
		if err == nil || errors.Is(err, fs.ErrNotExist) { // a member that was never started has no log
			err = os.Rename(filepath.Join(dir, "nodes", string(node), "member.log"), filepath.Join(kept, string(node)+".log"))
		}
	}
	if errors.Is(err, fs.ErrExist) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// askFor reads keys through a member.
func (c *Check) askFor(ctx context.Context, dial clients.Dialler, node history.NodeID, promises []*checker.Promise) history.DiskStart {
	client, err := dial(ctx, node)
	if err != nil {
		return history.DiskStart{Error: err.Error()}
	}
	defer client.Close()
	answered := func(history.Result) bool { return true }
	began := time.Now()
	if r := c.insist(ctx, client, history.Request{Kind: history.Put, Key: cutKey, Value: string(node)}, answered); r.Outcome != history.OK {
		return history.DiskStart{Error: "write: " + r.Error, Refused: time.Since(began)}
	}
	for i, p := range promises {
		start := history.DiskStart{Keys: i + 1, Key: p.Key, Lost: p.Write.ID}
		kept := func(r history.Result) bool {
			start.Found, start.Value = len(r.KVs) > 0, ""
			if start.Found {
				start.Value = r.KVs[0].Value
			}
			return p.Kept(start.Found, start.Value)
		}
		switch r := c.insist(ctx, client, history.Request{Kind: history.Get, Key: p.Key}, kept); {
		case r.Outcome != history.OK:
			return history.DiskStart{Keys: i, Error: "read: " + r.Error}
		case !kept(r):
			start.Value = verdict.ClipText(start.Value, longestValue)
			return start
		}
	}
	return history.DiskStart{Kept: true, Keys: len(promises)}
}

// insist repeats a request until it has a good answer or the member has had its time to recover, and returns the last result. A stale answer
// isn't a loss, so a wrong one must last: briefly if the store's reads are linearizable, and otherwise all that time.
func (c *Check) insist(ctx context.Context, client cluster.Client, request history.Request, good func(history.Result) bool) history.Result {
	for began := time.Now(); ; {
		once, cancel := context.WithTimeout(ctx, askTimeout)
		r := client.Do(once, request)
		cancel()
		lasts := c.Scenario.Load.Consistency != "s" && time.Since(began) > askTimeout
		if r.Outcome == history.OK && (good(r) || lasts) || time.Since(began) > c.History.Meta.RecoveryTime() {
			return r
		}
		if sleep.For(ctx, live.StatusEvery) != nil {
			return history.Result{Error: ctx.Err().Error()}
		}
	}
}
