package etcd

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/releases/releasestest"
)

// A rehearsal passes on the directories of any cluster that starts again and has equal hashes, and it sees the same keys and revision as
// that cluster. A seed fixes what the operator does, but not the timing.
func TestRandomPasts(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it restarts members many times")
	releasestest.Tool(t, releases.Etcdutl)
	seeds := 3
	if tier.Soaking() {
		seeds = 100
	}
	for seed := 1; seed <= seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			p := newPast(t, rand.New(rand.NewPCG(uint64(seed), 0)))
			for range 8 {
				p.step()
			}
			p.end()
			from := p.directories()
			p.rng.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
			sum := rehearsal(t, from)
			keys, revision, err := p.restart()
			if err != nil && tier.Soaking() {
				return // some pasts break etcd itself, but those of the first seeds don't
			} else if err != nil {
				t.Fatal("the original cluster isn't healthy: ", err)
			}
			wantPass(t, sum)
			if p.unsure {
				return
			}
			if wantPass(t, sum, fmt.Sprintf("with %d keys", keys)); sum.Meta.RevisionOffset != revision {
				t.Errorf("the copy reached revision %d, and the original %d", sum.Meta.RevisionOffset, revision)
			}
		})
	}
}

// past is a cluster to which random things happen. It always keeps a quorum.
type past struct {
	*origin
	rng         *rand.Rand
	maxLearners int
}

func newPast(t *testing.T, rng *rand.Rand) *past {
	p := &past{rng: rng, maxLearners: 1 + rng.IntN(2)}
	size, flags := pick(rng, 1, 2, 3, 3, 3, 4), []string{fmt.Sprint("--max-learners=", p.maxLearners), pick(rng, "--snapshot-count=10", "--snapshot-count=10000")}
	t.Log(size, "members with", flags)
	p.origin = newOrigin(t, "", size, flags...)
	return p
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// events are what may happen to a cluster. Each reports whether it was possible.
var events = []struct {
	name   string
	weight int
	happen func(*past) bool
}{
	{"stop a member", 4, (*past).stopOne},
	{"start all members", 1, (*past).startStopped},
	{"enable authentication", 3, func(p *past) bool { p.do(enableAuth, changeRootPassword); return true }},
	{"disable authentication", 1, (*past).disableAuth},
	{"raise an alarm", 1, (*past).raiseAlarm},
	{"disarm the alarms", 1, func(p *past) bool { p.check(p.disarm()); return true }},
	{"add a learner", 3, (*past).addLearner},
	{"promote a learner", 2, (*past).promoteLearner},
	{"remove a member", 2, (*past).removeOne},
	{"add a peer URL", 1, (*past).addPeerURL},
	{"restore a snapshot", 1, (*past).restoreSnapshot},
	{"force a new cluster", 1, (*past).forceNewCluster},
}

// step lets one event happen, and then some requests.
func (p *past) step() {
	var lots []int
	for i, e := range events {
		lots = append(lots, slices.Repeat([]int{i}, e.weight)...)
	}
	for happened := false; !happened; {
		e := events[pick(p.rng, lots...)]
		if happened = e.happen(p); happened {
			p.t.Log(e.name)
		}
	}
	p.requests()
}

// requests sends requests of which many are refused: for lack of permission, because of an alarm, or because they are invalid.
func (p *past) requests() {
	for range 10 {
		key, lease := fmt.Sprint(pick(p.rng, "/app/", "/guest/"), p.rng.IntN(5)), 1+p.rng.Int64N(3)
		revision, url := 1+p.rng.Int64N(30), pick(p.rng, p.members...).urls
		p.try(pick(p.rng, root, root, "guest", "guest", ""), pick(p.rng,
			putKey(key, 0), putKey(key, 0), putKey(key, 0), putKey(key, lease), putKey(key, lease),
			deleteKeys(key, pick(p.rng, "", "", "\x00")),
			grantLease(lease, pick[int64](p.rng, 3600, 1<<40)),
			func(ctx context.Context, conn *grpc.ClientConn) error {
				_, err := pb.NewLeaseClient(conn).LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: lease})
				return err
			},
			func(ctx context.Context, conn *grpc.ClientConn) error {
				_, err := pb.NewKVClient(conn).Compact(ctx, &pb.CompactionRequest{Revision: revision})
				return err
			},
			func(ctx context.Context, conn *grpc.ClientConn) error { // always refused, because the URL is in use
				_, err := pb.NewClusterClient(conn).MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: url[len(url)-1:]})
				return err
			},
		))
	}
}

// end stops the members one by one, with more requests in between while there is a quorum.
func (p *past) end() {
	for p.rng.IntN(4) > 0 && p.stopOne() {
		p.requests()
	}
	p.stopAll(p.signal())
}

func (p *past) signal() syscall.Signal { return pick(p.rng, syscall.SIGTERM, syscall.SIGKILL) }

func (p *past) learners() []*originMember {
	return slices.DeleteFunc(slices.Clone(p.members), func(m *originMember) bool { return !m.learner })
}

// canSpare reports whether there would be a quorum without a member.
func (p *past) canSpare(m *originMember) bool {
	return m.learner || m.process == nil || len(p.voters())-1 > (len(p.members)-len(p.learners()))/2
}

func (p *past) stopOne() bool {
	m := pick(p.rng, p.members...)
	if m.process == nil || !p.canSpare(m) {
		return false
	}
	p.stop(m, p.signal())
	p.settle()
	return true
}

// startStopped starts the members that have run before.
func (p *past) startStopped() (started bool) {
	for _, m := range p.members {
		if m.process == nil && p.hasData(m) {
			p.start(m)
			started = true
		}
	}
	until(p.t, "the members to catch up", func() bool { return p.settled() == nil })
	return started
}

func (p *past) disableAuth() bool {
	p.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewAuthClient(conn).AuthDisable(ctx, &pb.AuthDisableRequest{})
		return err
	})
	return true
}

func (p *past) raiseAlarm() bool {
	p.do(alarm(pb.AlarmRequest_ACTIVATE, pick(p.rng, pb.AlarmType_NOSPACE, pb.AlarmType_CORRUPT)))
	return true
}

func (p *past) disarm() error {
	m := p.voters()[0]
	return errors.Join(p.retry(m, alarm(pb.AlarmRequest_DEACTIVATE, pb.AlarmType_NOSPACE)), p.retry(m, alarm(pb.AlarmRequest_DEACTIVATE, pb.AlarmType_CORRUPT)))
}

// addLearner adds a learner, which may never start. If there are enough already, etcd logs the attempt and refuses it.
func (p *past) addLearner() bool {
	if len(p.members) >= 5 {
		return false
	}
	if len(p.learners()) == p.maxLearners {
		urls := p.newMember().urls
		p.try(root, func(ctx context.Context, conn *grpc.ClientConn) error {
			_, err := pb.NewClusterClient(conn).MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: urls, IsLearner: true})
			return err
		})
		return true
	}
	if m := p.add(true); p.rng.IntN(4) > 0 {
		p.settle()
		p.join(m)
	}
	return true
}

func (p *past) promoteLearner() bool {
	i := slices.IndexFunc(p.members, func(m *originMember) bool { return m.learner && m.process != nil })
	if i >= 0 {
		p.promote(p.members[i])
	}
	return i >= 0
}

func (p *past) removeOne() bool {
	m := pick(p.rng, p.members...)
	if !p.canSpare(m) {
		return false
	}
	p.stop(m, syscall.SIGTERM)
	p.settle()
	p.remove(m)
	return true
}

func (p *past) addPeerURL() bool {
	m := pick(p.rng, p.voters()...)
	p.addURL(m, fmt.Sprintf("unix://%s:%d", m.name, 2380+len(m.urls)))
	return true
}

func (p *past) restoreSnapshot() bool {
	p.restore(1+p.rng.IntN(3), pick(p.rng, nil, []string{"--bump-revision=1000", "--mark-compacted"})...)
	return true
}

func (p *past) forceNewCluster() bool {
	p.settle()
	survivor := pick(p.rng, p.voters()...)
	p.stopAll(syscall.SIGTERM)
	p.members = []*originMember{survivor}
	p.start(survivor, "--force-new-cluster")
	p.settle()
	return true
}

// restart starts the cluster again, and returns what it contains. An error means that it doesn't start, or that its members differ.
func (p *past) restart() (keys, revision int64, err error) {
	for _, m := range p.members {
		if p.hasData(m) {
			p.start(m)
		}
	}
	if err := p.settled(); err != nil {
		return 0, 0, err
	}
	hashes := map[uint32]bool{}
	err = p.disarm() // a CORRUPT alarm blocks reads
	for _, m := range p.voters() {
		err = errors.Join(err, p.retry(m, func(ctx context.Context, conn *grpc.ClientConn) error {
			all, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}, CountOnly: true})
			if err != nil {
				return err
			}
			keys, revision = all.GetCount(), all.GetHeader().GetRevision()
			hash, err := pb.NewMaintenanceClient(conn).HashKV(ctx, &pb.HashKVRequest{})
			if err == nil {
				hashes[hash.GetHash()] = true
			}
			return err
		}))
	}
	if err == nil && len(hashes) > 1 {
		err = errors.New("its members have different hashes")
	}
	return keys, revision, err
}
