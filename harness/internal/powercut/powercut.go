// Package powercut finds out from a run's log of file operations what power cuts would have left of its members' data, and starts members
// from those disks.
package powercut

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/images"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Files of a run that recorded what its members did to their files.
const (
	FileLogFile   = "files.log.zst"
	PowerCutsFile = "power-cuts.json" // what power cuts would have left of each member's data
)

// ErrNoFileLog is the error of looking at the power cuts of a run that didn't record what its members did to their files.
var ErrNoFileLog = errors.New("no record of its members' file operations; to make one, use: whitewater run --power-cuts")

// ErrNoPowerCuts is the error of a run that should check power cuts with a driver that can't.
var ErrNoPowerCuts = errors.New("power cuts can only be checked with etcd and the stores of target files")

const (
	// restartLimit bounds the time to start members from the disks that a power cut left, and to ask them.
	restartLimit = 30 * time.Second
	restartDir   = "power-cut" // the folder for them, which is removed afterwards
)

// Check looks at the power cuts of one run.
type Check struct {
	Folder   *store.Run
	History  *history.History
	Scenario *scenarios.Scenario
	Driver   cluster.Driver
	Client   *clients.Program // asks the store of a target file; nil = the driver has a client

	dir string
}

// Run adds what power cuts would have left of the members' data to the evidence.
func (c *Check) Run(ctx context.Context) error {
	if c.Driver.PowerCuts == nil {
		return ErrNoPowerCuts
	}
	c.dir = c.Folder.File(restartDir)
	if err := errors.Join(c.Folder.Own(cluster.PrivateFiles, restartDir), os.MkdirAll(c.dir, 0o755)); err != nil { // its logs aren't redacted yet
		return err
	}
	defer os.RemoveAll(c.dir)
	if err := c.read(ctx); err != nil {
		return err
	}
	if err := c.start(ctx); err != nil {
		return fmt.Errorf("start members after a power cut: %w", err)
	}
	return nil
}

// start starts members after the power cuts that are worth it.
func (c *Check) start(ctx context.Context) error {
	if all := c.History.Evidence; len(all) > 0 && !slices.ContainsFunc(all, func(e history.Evidence) bool { return e.Disk == nil || !e.Disk.Opaque }) {
		return c.sample(ctx)
	}
	for _, cut := range checker.PowerCuts(c.History) {
		if err := c.try(ctx, cut); err != nil {
			return err
		}
	}
	return nil
}

// read fills in what the log says about each member's disk.
func (c *Check) read(ctx context.Context) error {
	log, err := c.Folder.Unpack(FileLogFile)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("run %s: %w", c.Folder.ID(), ErrNoFileLog)
	}
	if err != nil {
		return err
	}
	defer log.Close()
	h, began := c.History, time.Now()
	disks, err := c.Driver.PowerCuts(ctx, cluster.FileLog{
		Log: log, Scratch: c.dir, Nodes: h.Meta.Nodes, Members: c.Folder.File("nodes"), Seed: h.Meta.Seed, Since: ready(h),
		FileSystem: c.Scenario.Target.FileSystem,
	})
	if err != nil {
		return fmt.Errorf("read %s: %w", c.Folder.File(FileLogFile), err)
	}
	for _, run := range disks {
		run.Took = time.Since(began)
	}
	attach(c.History, disks)
	return nil
}

// attach adds what is known of the members' disks to the evidence.
func attach(h *history.History, disks map[history.NodeID]*history.Disk) {
	for i := range h.Evidence {
		e := &h.Evidence[i]
		e.Disk = disks[e.Node]
	}
}

// ready is the moment from which on the cluster works.
func ready(h *history.History) time.Duration {
	if len(h.Ops) == 0 {
		return 0
	}
	return h.Ops[0].Call
}

// restore returns the spec of a cluster whose members have the disks that a power cut leaves. The caller removes its Dir.
func (c *Check) restore(cut images.Cut) (spec cluster.Spec, err error) {
	log, err := c.Folder.Unpack(FileLogFile)
	if err != nil {
		return spec, err
	}
	defer log.Close()
	spec = plans.SpecOf(c.Scenario)
	spec.Own = c.Folder.Own
	if spec.Dir, err = os.MkdirTemp(c.dir, ""); err != nil {
		return spec, err
	}
	addresses, err := c.Folder.Read(target.AddressesFile)
	if err == nil {
		err = os.WriteFile(filepath.Join(spec.Dir, target.AddressesFile), addresses, 0o644)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // only the members of target files need their old addresses
		return spec, err
	}
	cut.FileSystem = spec.FileSystem
	return spec, images.Restore(log, cut, c.dir, func(node history.NodeID) string { return filepath.Join(spec.Dir, "nodes", string(node), "data") })
}

// try starts all members from the disks that a power cut leaves, and asks each for a write.
func (c *Check) try(ctx context.Context, cut checker.PowerCut) error {
	spec, err := c.restore(images.Cut{At: cut.At, Since: ready(c.History)})
	if err != nil {
		return err
	}
	defer os.RemoveAll(spec.Dir)
	ctx, cancel := context.WithTimeout(ctx, restartLimit)
	defer cancel()
	members, err := c.Driver.Launch(ctx, spec)
	if err != nil {
		for node, start := range c.failedStarts(err) {
			c.add(cut, node, start)
		}
		return nil
	}
	defer members.Close()
	starts := parallel.Map(members.Nodes, func(node history.NodeID) history.DiskStart { return ask(ctx, members, node, cut) })
	for i, node := range members.Nodes {
		c.add(cut, node, starts[i])
	}
	return nil
}

// failedStarts says that the members didn't start. The error names the first one that ended by itself, if that was the reason.
func (c *Check) failedStarts(err error) map[history.NodeID]history.DiskStart {
	starts := map[history.NodeID]history.DiskStart{}
	culprit, tail := history.NodeID(""), ""
	if e, ok := errors.AsType[*cluster.EnvironmentError](err); ok && e.Hint == "" && errors.Is(err, cluster.ErrEnded) {
		culprit, tail = e.Node, strings.Join(e.Tail, "\n")
		err = &cluster.EnvironmentError{Doing: e.Doing, Err: e.Err}
	}
	for _, e := range c.History.Evidence {
		start := history.DiskStart{Error: problems.Line(err)}
		if e.Node == culprit {
			start.Ended, start.Tail = true, tail
		}
		starts[e.Node] = start
	}
	return starts
}

// add records what a member did.
func (c *Check) add(cut checker.PowerCut, node history.NodeID, start history.DiskStart) {
	start.At, start.Op = cut.At, cut.Op.ID
	for _, e := range c.History.Evidence {
		if e.Disk != nil && node == e.Node {
			e.Disk.Starts = append(e.Disk.Starts, start)
		}
	}
}

// ask reads a write at its revision. Before, it makes sure that the member knows everything that the others know.
func ask(ctx context.Context, c *cluster.Cluster, node history.NodeID, cut checker.PowerCut) (start history.DiskStart) {
	client, err := c.Dial(ctx, node)
	if err != nil {
		return history.DiskStart{Error: err.Error()}
	}
	defer client.Close()
	now := client.Do(ctx, history.Request{Kind: history.Get, Key: cut.Key})
	written := cut.Op.Result.Header.Revision
	if now.Outcome == history.OK && now.Header.Revision < written {
		return start
	}
	then := client.Do(ctx, history.Request{Kind: history.Get, Key: cut.Key, Revision: written})
	for _, answer := range []history.Result{now, then} {
		if answer.Outcome != history.OK {
			return history.DiskStart{Error: answer.Error}
		}
	}
	start.Kept = len(then.KVs) == 1 && strings.HasSuffix(then.KVs[0].Value, cut.Value) && then.KVs[0].Mod == written
	return start
}

// SaveDisks keeps what is known of the members' disks, so that the run can be judged again without reading its log.
func (c *Check) SaveDisks() error {
	disks := map[history.NodeID]*history.Disk{}
	for _, e := range c.History.Evidence {
		if e.Disk != nil {
			disks[e.Node] = e.Disk
		}
	}
	data, err := json.Marshal(disks)
	if err != nil {
		return fmt.Errorf("write %s: %w", PowerCutsFile, err)
	}
	return c.Folder.Write(PowerCutsFile, append(data, '\n'))
}

// LoadDisks adds what a check has stored, if anything, to the evidence of a history.
func LoadDisks(run *store.Run, h *history.History) error {
	data, err := run.Read(PowerCutsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	disks := map[history.NodeID]*history.Disk{}
	if err == nil {
		err = json.Unmarshal(data, &disks)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", run.File(PowerCutsFile), err)
	}
	attach(h, disks)
	return nil
}
