package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// snapshots is the cluster.Snapshots lever. It uses the release's own program to restore snapshots.
type snapshots struct{ s *system }

// snapshotName is the file for a snapshot while it is used, in the folder of all members.
const snapshotName = "snapshot.db"

// Restore implements cluster.Snapshots.
func (x snapshots) Restore(ctx context.Context, leader history.NodeID) error {
	file := filepath.Join(x.s.spec.NodesDir(), snapshotName)
	defer os.Remove(file)
	if err := x.saveAll(ctx, leader, file); err != nil {
		for _, id := range x.s.others(leader) {
			if x.s.group.State(id) == "paused" {
				err = errors.Join(err, x.s.group.Resume(context.WithoutCancel(ctx), id))
			}
		}
		return err
	}
	if err := x.replaceAll(ctx, file); err != nil {
		return err
	}
	for _, id := range x.s.order {
		if err := x.s.nodes[id].Start(); err != nil {
			return err
		}
	}
	if sleep.Until(ctx, askAgain, func() bool { return x.s.disagreement(ctx) == "" }) != nil {
		return fmt.Errorf("the members with the snapshot's data: %s", x.s.disagreement(ctx))
	}
	return nil
}

// saveAll freezes the leader's followers, and saves a snapshot with everything that was ever committed.
func (x snapshots) saveAll(ctx context.Context, leader history.NodeID, file string) error {
	for _, id := range x.s.others(leader) {
		if err := x.s.group.Pause(ctx, id); err != nil {
			return err
		}
		x.s.group.Connections().Reset(id, leader) // what it has sent could still commit something
	}
	at := x.s.standingOf(ctx, leader)
	if at.leads == 0 {
		return fmt.Errorf("%s isn't the leader: %w", leader, cluster.ErrBehind)
	}
	for {
		before, err := x.quiet(ctx, leader)
		if err != nil {
			return err
		}
		if err := x.save(ctx, leader, file); err != nil {
			return err
		}
		at.commit = before.Index
		if err := x.s.newest(at); err != nil {
			return err
		}
		if after, err := x.quiet(ctx, leader); err != nil || after.Index == before.Index {
			return err
		}
	}
}

// replaceAll ends all members, keeps the evidence of their cluster, and gives them the snapshot's data. It isn't interrupted,
// because members with old and new files would make one cluster of two histories.
func (x snapshots) replaceAll(ctx context.Context, file string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), restoreTimeout+x.s.data.Patience())
	defer cancel()
	if err := x.each(func(_ int, n *node) error { return x.s.group.Kill(ctx, n.id) }); err != nil {
		return err
	}
	eras := make([]history.Era, len(x.s.order))
	if err := x.each(func(i int, n *node) error {
		eras[i] = history.Era{Member: n.member.Load(), Leads: x.s.leadsOf(n), WAL: n.log()}
		return x.restore(ctx, n, file)
	}); err != nil {
		return err
	}
	x.s.restored = x.s.spec.Since()
	for i, id := range x.s.order {
		eras[i].Until, eras[i].Sent = x.s.restored, x.s.sent.by(id)
		x.s.nodes[id].earlier = append(x.s.nodes[id].earlier, eras[i])
	}
	x.s.sent.restart()
	x.s.dials.keys.logOut() // members don't refuse an old simple token before their new log is as long as the old one was
	return nil
}

// each does something for all members at once, because the store is down until the last one is done.
func (x snapshots) each(do func(place int, n *node) error) error {
	errs := make([]error, len(x.s.order))
	parallel.Do(x.s.order, func(i int, id history.NodeID) { errs[i] = do(i, x.s.nodes[id]) })
	return errors.Join(errs...)
}

// restoreTimeout limits the time to replace the files of all members.
const restoreTimeout = time.Minute

// quietFor is how long a leader without followers must have committed nothing, so that nothing is on its way.
const quietFor = 300 * time.Millisecond

// quiet waits until the leader has applied everything that is committed, and commits nothing more.
func (x snapshots) quiet(ctx context.Context, leader history.NodeID) (last history.Status, err error) {
	for since := x.s.spec.Since(); ; {
		s := x.s.status(ctx, leader)
		switch {
		case !s.Up || s.Applied != s.Index || s.Index != last.Index:
			last, since = s, s.At
		case s.At-since >= quietFor:
			return s, nil
		}
		if err := sleep.For(ctx, askAgain/2); err != nil {
			return s, err
		}
	}
}

// save writes a snapshot of a member's database to a file.
func (x snapshots) save(ctx context.Context, id history.NodeID, path string) error {
	return x.s.operate(ctx, id, "save a snapshot of", func(conn *grpc.ClientConn) error {
		stream, err := pb.NewMaintenanceClient(conn).Snapshot(ctx, &pb.SnapshotRequest{})
		if err != nil {
			return err
		}
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return err
		}
		for err == nil {
			var part *pb.SnapshotResponse
			if part, err = stream.Recv(); err == nil {
				_, err = file.Write(part.GetBlob())
			}
		}
		if errors.Is(err, io.EOF) {
			err = nil
		}
		return errors.Join(err, file.Close())
	})
}

// restore replaces a member's files. The cluster keeps its ID and those of its first members, which depend on the token and the URLs.
func (x snapshots) restore(ctx context.Context, n *node, file string, flags ...string) error {
	n.settle()
	data := filepath.Join(n.Dir, dataName)
	if err := os.RemoveAll(data); err != nil {
		return err
	}
	n.removed.Store(false)
	n.statuses.open()
	args := []string{"snapshot", "restore", file, "--name", string(n.id), "--data-dir", data,
		"--initial-cluster", x.s.initialCluster(), "--initial-cluster-token", x.s.token, "--initial-advertise-peer-urls", x.s.peerURL(n.id)}
	server := x.s.programs[0]
	env := append([]string{"ETCDCTL_API=3"}, server.env...)
	if _, err := server.tools.Run(ctx, machine.Command{Path: x.s.tool, Args: append(args, flags...), Env: env}); err != nil {
		reason, more, _ := strings.Cut(err.Error(), "\n")
		tail := strings.FieldsFunc(more, func(r rune) bool { return r == '\n' })
		if x.s.private() {
			reason, tail = censor(reason), censorAll(tail)
		}
		return &cluster.EnvironmentError{Doing: "restore a snapshot for " + string(n.id), Err: errors.New(reason), Tail: tail}
	}
	if id := member.Outline(data).Member; id != n.member.Load() {
		n.rename(id)
	}
	return nil
}
