package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// sourceOf returns the data that members start from, if the machine has room for it; nil = they start empty.
func sourceOf(ctx context.Context, spec cluster.Spec, version string) (*Source, error) {
	if len(spec.From) == 0 {
		if spec.Fill.Bytes > 0 {
			return filled(ctx, spec)
		}
		return nil, nil
	}
	s, err := ExamineSource(spec.From)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(s.fits(version, spec.Nodes), Outside(spec.From, spec.Dir)); err != nil {
		return nil, err
	}
	if err := diskFor(spec.Dir, s.bytes, spec.Nodes+1); err != nil { // one more to compare the data at the end
		return nil, unusable(s.name, err)
	}
	return s, nil
}

// expectData describes the data, if there is any, as far as it is known before the launch.
func (s *system) expectData() error {
	if s.source == nil {
		return nil
	}
	s.data = &cluster.Data{Bytes: s.source.bytes, Prefix: "/" + s.token + "/", Private: s.rehearses() && !s.spec.Reveal}
	s.spec.NoQuota = true
	if s.private() {
		return s.keepPrivate()
	}
	return nil
}

// rehearses reports whether the members start from the user's data.
func (s *system) rehearses() bool { return len(s.spec.From) > 0 }

// marker is the key that is written to find the first revision of the run. The load's keys are below it.
func (s *system) marker() string { return strings.TrimSuffix(s.data.Prefix, "/") }

// seed gives each member its data, and the IDs that it must then answer with.
func (s *system) seed(ctx context.Context) error {
	place := s.placer(ctx)
	var done atomic.Int64
	s.spec.Preparing("copying", 0, int64(len(s.order)))
	err := snapshots{s}.each(func(i int, n *node) error {
		data := filepath.Join(n.Dir, dataName)
		if err := os.RemoveAll(data); err != nil {
			return err
		}
		if err := place(i, n, data); err != nil {
			return err
		}
		n.settle()
		s.spec.Preparing("copying", done.Add(1), int64(len(s.order)))
		return n.Machine.Send(ctx, filepath.Join(n.Name, dataName))
	})
	if all, ok := err.(interface{ Unwrap() []error }); ok { // members usually fail for the same reason
		return members.Environment("copy the data", all.Unwrap()[0])
	}
	return nil
}

// placer returns the function that makes one member's data folder.
func (s *system) placer(ctx context.Context) func(place int, n *node, data string) error {
	source, moves := s.source, member.Moves{}
	if len(source.folders) > 0 {
		for i, f := range source.folders {
			s.nodes[s.order[i]].member.Store(f.Member)
			moves.Add(source.newest.Peer(f.Member).URLs, s.peerURL(s.order[i]))
		}
		s.id = source.newest.Cluster
		return func(i int, _ *node, data string) error {
			if err := source.folders[i].CopyTo(data, moves); err != nil {
				return unusable(source.folders[i].Path, err)
			}
			return nil
		}
	}
	for _, id := range s.order {
		moves[s.peerURL(id)] = s.peerURL(id)
	}
	return func(_ int, n *node, data string) error {
		if err := (snapshots{s}).restore(ctx, n, s.backup.path, s.backup.flags...); err != nil || !s.rehearses() {
			return err
		}
		return member.AdaptDatabase(member.DatabaseIn(data), moves)
	}
}

// begin writes a marker, and waits until all members have it. Everything in their logs has been applied then, and the run's revisions
// begin.
func (s *system) begin(ctx context.Context) error {
	first := s.order[0]
	var refused error
	err := s.await(ctx, func() string {
		asking, cancel := context.WithTimeout(ctx, askPatience)
		defer cancel()
		err := s.operate(asking, first, "write through", func(conn *grpc.ClientConn) error {
			answer, err := pb.NewKVClient(conn).Put(asking, &pb.PutRequest{Key: []byte(s.marker())})
			s.data.Revision = answer.GetHeader().GetRevision()
			return err
		})
		if alarms := s.status(ctx, first).Errors; err != nil && strings.Contains(strings.Join(alarms, " "), "alarm:") {
			refused = fmt.Errorf("the members raise an alarm again, and refuse writes: %s", strings.Join(strings.Fields(alarms[0]), " "))
		} else if err != nil {
			return err.Error()
		}
		return ""
	})
	if refused != nil {
		return unusable(s.source.name, refused)
	}
	if err == nil {
		err = s.await(ctx, func() string { return s.behind(ctx) })
	}
	if err != nil {
		return err
	}
	return s.describeData(ctx, first)
}

// describeData completes what is known of the data, with the help of a member that has all of it.
func (s *system) describeData(ctx context.Context, id history.NodeID) (err error) {
	status, what := s.status(ctx, id), s.source.name
	s.sent.continueAt(status.Applied)
	if s.rehearses() && s.before == nil { // the logs of data folders may have had more than their databases
		if s.before, err = s.contentsOf(ctx, id); err != nil {
			return members.Environment("read the data", err)
		}
	}
	if s.rehearses() {
		s.data.Leases = history.IDs(s.before.Leases)
		what = fmt.Sprintf("%d keys, %d revisions, %d leases", s.before.Keys, s.before.Revisions(), len(s.before.Leases))
	}
	s.data.Doc = fmt.Sprintf("%s, %.1f MB", what, float64(status.DBBytes)/1e6)
	return nil
}

// behind returns which member doesn't have the marker yet, or "". It compares their logs, because damaged data may have other revisions.
func (s *system) behind(ctx context.Context) string {
	reached := s.status(ctx, s.order[0])
	for _, id := range s.order {
		if at := s.status(ctx, id); !reached.Up || !at.Up || at.Applied < reached.Applied {
			return string(id) + " is still catching up"
		}
	}
	return ""
}

// contentsOf reads a snapshot of a member, because the database of a running member can't be read safely.
func (s *system) contentsOf(ctx context.Context, id history.NodeID) (*member.Contents, error) {
	ctx, cancel := context.WithTimeout(ctx, restoreTimeout+s.data.Patience())
	defer cancel()
	file := filepath.Join(s.spec.NodesDir(), snapshotName)
	defer os.Remove(file)
	if err := (snapshots{s}).save(ctx, id, file); err != nil {
		return nil, err
	}
	return member.ReadContents(file, s.marker())
}

// survival compares what a member has with what the run started from.
func (s *system) survival(ctx context.Context, id history.NodeID) (*history.Survival, error) {
	now, err := s.contentsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	survival := s.before.SurvivalIn(now)
	ctx, cancel := context.WithTimeout(ctx, restoreTimeout)
	defer cancel()
	return &survival, s.operate(ctx, id, "count the keys of", func(conn *grpc.ClientConn) error {
		for _, span := range [][2]string{{"\x00", s.marker()}, {history.PrefixEnd(s.marker()), "\x00"}} {
			answer, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte(span[0]), RangeEnd: []byte(span[1]), CountOnly: true})
			if err != nil {
				return err
			}
			survival.Served += answer.GetCount()
		}
		return nil
	})
}
