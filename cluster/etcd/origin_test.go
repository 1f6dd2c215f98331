package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/releases/releasestest"
)

// origin is an operator's cluster, whose data a test rehearses on. It doesn't use the driver, so it can do what the driver never would. Its
// members listen on Unix sockets in one directory.
type origin struct {
	t       *testing.T
	dir     string
	binary  string // "" = the built-in server
	flags   []string
	members []*originMember
	named   int  // members so far
	unsure  bool // a request got no answer, so it may or may not be committed later
}

type originMember struct {
	name    string
	urls    []string
	learner bool
	process *exec.Cmd        // nil = it isn't running
	conn    *grpc.ClientConn // the same
}

// request is something that a client does through one member.
type request func(context.Context, *grpc.ClientConn) error

// originPassword is the password of all users. It isn't member.CopyPassword.
const originPassword = "unknown"

func newOrigin(t *testing.T, binary string, size int, flags ...string) *origin {
	tier.Slow(t, "it builds up a cluster, and starts another one from its data")
	dir, err := os.MkdirTemp("", "origin") // t.TempDir may be too long for the path of a socket
	if err != nil {
		t.Fatal(err)
	}
	o := &origin{t: t, dir: dir, binary: binary, flags: flags}
	t.Cleanup(func() {
		o.stopAll(syscall.SIGKILL)
		os.RemoveAll(dir)
	})
	for range size {
		o.members = append(o.members, o.newMember())
	}
	o.startAll()
	return o
}

func (o *origin) newMember() *originMember {
	o.named++
	name := fmt.Sprint("m", o.named)
	return &originMember{name: name, urls: []string{"unix://" + name + ":2380"}}
}

func (o *origin) initialCluster() string {
	var pairs []string
	for _, m := range o.members {
		for _, url := range m.urls {
			pairs = append(pairs, m.name+"="+url)
		}
	}
	return strings.Join(pairs, ",")
}

func (o *origin) start(m *originMember, flags ...string) {
	for _, port := range []string{":2379", ":2380"} { // etcd 3.4 doesn't replace the sockets that a killed member has left
		os.Remove(filepath.Join(o.dir, m.name+port))
	}
	client := "unix://" + m.name + ":2379"
	m.process = exec.Command(o.binary, slices.Concat([]string{"--name", m.name, "--data-dir", m.name, "--initial-cluster", o.initialCluster(),
		"--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", m.urls[0], "--initial-advertise-peer-urls", m.urls[0],
		"--heartbeat-interval=30", "--election-timeout=300", "--strict-reconfig-check=false", "--bcrypt-cost=4"}, o.flags, flags)...)
	if o.binary == "" {
		self, err := os.Executable()
		o.check(err)
		m.process.Path, m.process.Err, m.process.Env = self, nil, []string{member.Env + "=1"}
	}
	log, err := os.OpenFile(filepath.Join(o.dir, m.name+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	o.check(err)
	defer log.Close()
	m.process.Dir, m.process.Stderr = o.dir, log
	o.check(m.process.Start())
	m.conn, err = grpc.NewClient("unix:"+filepath.Join(o.dir, m.name+":2379"), grpc.WithTransportCredentials(insecure.NewCredentials()))
	o.check(err)
}

// startAll starts the members that aren't running, and waits for those that vote.
func (o *origin) startAll() {
	for _, m := range o.members {
		if m.process == nil {
			o.start(m)
		}
	}
	o.settle()
}

// settle waits until every running voter has applied the whole log.
func (o *origin) settle() {
	o.t.Helper()
	o.check(o.settled())
}

func (o *origin) settled() error {
	for _, m := range o.voters() {
		if err := o.retry(m, alarm(pb.AlarmRequest_GET, pb.AlarmType_NONE)); err != nil { // it goes through the log, and no alarm blocks it
			return err
		}
	}
	return nil
}

func (o *origin) stop(m *originMember, signal syscall.Signal) {
	if m.process == nil {
		return
	}
	m.conn.Close()
	m.process.Process.Signal(signal)
	process := m.process.Process
	stuck := time.AfterFunc(10*time.Second, func() { process.Kill() })
	defer stuck.Stop()
	m.process.Wait()
	m.process, m.conn = nil, nil
}

func (o *origin) stopAll(signal syscall.Signal) {
	for _, m := range o.members {
		o.stop(m, signal)
	}
}

// voters returns the voting members that run.
func (o *origin) voters() []*originMember {
	return slices.DeleteFunc(slices.Clone(o.members), func(m *originMember) bool { return m.learner || m.process == nil })
}

// directories returns the data directories that exist.
func (o *origin) directories() (all []string) {
	for _, m := range o.members {
		if o.hasData(m) {
			all = append(all, filepath.Join(o.dir, m.name))
		}
	}
	return all
}

func (o *origin) hasData(m *originMember) bool {
	_, err := os.Stat(member.DatabaseIn(filepath.Join(o.dir, m.name)))
	return err == nil
}

// send sends a request once. It logs in first if authentication is enabled, unless user is "".
func (o *origin) send(m *originMember, user string, r request) error {
	ctx, cancel := context.WithTimeout(o.t.Context(), 2*time.Second)
	defer cancel()
	m.conn.ResetConnectBackoff()
	if user != "" {
		login, err := pb.NewAuthClient(m.conn).Authenticate(ctx, &pb.AuthenticateRequest{Name: user, Password: originPassword})
		if err != nil && !errors.Is(rpctypes.Error(err), rpctypes.ErrAuthNotEnabled) {
			return err
		}
		ctx = withToken(ctx, login.GetToken())
	}
	return r(ctx, m.conn)
}

// try sends a request that may be refused, and returns the answer.
func (o *origin) try(user string, r request) error {
	err := o.send(o.voters()[0], user, r)
	o.unsure = o.unsure || unanswered(err)
	return err
}

func unanswered(err error) bool {
	return status.Code(err) == codes.DeadlineExceeded || status.Code(err) == codes.Unavailable
}

// retry sends a request as root until it is answered, and returns the answer.
func (o *origin) retry(m *originMember, r request) (err error) {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if err = o.send(m, root, r); !unanswered(err) {
			break
		}
	}
	return err
}

// do sends requests as root, which must succeed.
func (o *origin) do(requests ...request) {
	o.t.Helper()
	for _, r := range requests {
		o.check(o.retry(o.voters()[0], r))
	}
}

func (o *origin) check(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatal("the original cluster: ", err)
	}
}

// add adds a member without starting it.
func (o *origin) add(learner bool) *originMember {
	m := o.newMember()
	m.learner = learner
	o.members = append(o.members, m)
	o.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewClusterClient(conn).MemberAdd(ctx, &pb.MemberAddRequest{PeerURLs: m.urls, IsLearner: learner})
		return ignore(err, "Peer URLs already exists") // an earlier attempt added it
	})
	return m
}

// join starts a member that was added, and waits until it has data.
func (o *origin) join(m *originMember) {
	until(o.t, m.name+" to join", func() bool { // it exits if it asks a member that doesn't know of it yet
		o.stop(m, syscall.SIGKILL)
		o.start(m, "--initial-cluster-state=existing")
		for end := time.Now().Add(10 * time.Second); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			if err := o.send(m, "", memberStatus); err == nil || anonymous(err) {
				return true
			}
		}
		return false
	})
	o.settle()
}

func (o *origin) promote(m *originMember) {
	id := o.idOf(m)
	until(o.t, "the promotion of "+m.name, func() bool {
		return o.send(o.voters()[0], root, func(ctx context.Context, conn *grpc.ClientConn) error {
			_, err := pb.NewClusterClient(conn).MemberPromote(ctx, &pb.MemberPromoteRequest{ID: id})
			return ignore(err, "can only promote a learner member")
		}) == nil
	})
	m.learner = false
	until(o.t, m.name+" to vote", func() bool { return o.settled() == nil })
}

func (o *origin) remove(m *originMember) {
	id := o.idOf(m)
	o.members = slices.DeleteFunc(o.members, func(other *originMember) bool { return other == m })
	o.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewClusterClient(conn).MemberRemove(ctx, &pb.MemberRemoveRequest{ID: id})
		return ignore(err, "member not found")
	})
	o.stop(m, syscall.SIGKILL)
	o.settle()
}

// addURL gives a member one more peer URL, on which nothing listens.
func (o *origin) addURL(m *originMember, url string) {
	m.urls = append(m.urls, url)
	update := &pb.MemberUpdateRequest{ID: o.idOf(m), PeerURLs: m.urls}
	o.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewClusterClient(conn).MemberUpdate(ctx, update)
		return err
	})
}

func (o *origin) idOf(m *originMember) (id uint64) {
	o.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{Linearizable: true})
		for _, listed := range list.GetMembers() {
			if slices.Contains(listed.GetPeerURLs(), m.urls[0]) {
				id = listed.GetID()
			}
		}
		return err
	})
	return id
}

// snapshot saves a snapshot, and returns its path.
func (o *origin) snapshot() string {
	path := filepath.Join(o.t.TempDir(), "backup.db")
	o.do(func(ctx context.Context, conn *grpc.ClientConn) error {
		stream, err := pb.NewMaintenanceClient(conn).Snapshot(ctx, &pb.SnapshotRequest{})
		var data []byte
		for err == nil {
			var part *pb.SnapshotResponse
			part, err = stream.Recv()
			data = append(data, part.GetBlob()...)
		}
		if !errors.Is(err, io.EOF) {
			return err
		}
		return os.WriteFile(path, data, 0o600)
	})
	return path
}

// restore replaces the cluster by a new one with the same data.
func (o *origin) restore(size int, flags ...string) {
	snapshot := o.snapshot()
	o.stopAll(syscall.SIGKILL)
	o.members = nil
	for range size {
		o.members = append(o.members, o.newMember())
	}
	for _, m := range o.members {
		out, err := exec.Command(releasestest.Tool(o.t, releases.Etcdutl), append([]string{"snapshot", "restore", snapshot, "--name", m.name, "--data-dir",
			filepath.Join(o.dir, m.name), "--initial-cluster", o.initialCluster(), "--initial-advertise-peer-urls", m.urls[0]}, flags...)...).CombinedOutput()
		if err != nil {
			o.t.Fatalf("restore: %v: %s", err, out)
		}
	}
	o.startAll()
}

func memberStatus(ctx context.Context, conn *grpc.ClientConn) error {
	_, err := pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
	return err
}

func putKey(key string, lease int64) request {
	return func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewKVClient(conn).Put(ctx, &pb.PutRequest{Key: []byte(key), Value: []byte("value"), Lease: lease})
		return err
	}
}

func deleteKeys(key, end string) request {
	return func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewKVClient(conn).DeleteRange(ctx, &pb.DeleteRangeRequest{Key: []byte(key), RangeEnd: []byte(end)})
		return err
	}
}

func grantLease(id, seconds int64) request {
	return func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewLeaseClient(conn).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: id, TTL: seconds})
		return err
	}
}

func alarm(action pb.AlarmRequest_AlarmAction, kind pb.AlarmType) request {
	return func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewMaintenanceClient(conn).Alarm(ctx, &pb.AlarmRequest{Action: action, Alarm: kind, MemberID: 1})
		return err
	}
}

// enableAuth adds root, and a guest who may only use the keys below /guest/.
func enableAuth(ctx context.Context, conn *grpc.ClientConn) error {
	auth := pb.NewAuthClient(conn)
	var errs []error
	step := func(_ any, err error) { errs = append(errs, ignore(err, "already exists")) }
	for _, name := range []string{root, "guest"} {
		step(auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: name, Password: originPassword, Options: &authpb.UserAddOptions{}}))
		step(auth.RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: name}))
		step(auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: name, Role: name}))
	}
	step(auth.RoleGrantPermission(ctx, &pb.AuthRoleGrantPermissionRequest{Name: "guest",
		Perm: &authpb.Permission{PermType: authpb.Permission_READWRITE, Key: []byte("/guest/"), RangeEnd: []byte("/guest0")}}))
	step(auth.AuthEnable(ctx, &pb.AuthEnableRequest{}))
	return errors.Join(errs...)
}

// changeRootPassword sets the password that root already has. The entry in the log has a new hash all the same.
func changeRootPassword(ctx context.Context, conn *grpc.ClientConn) error {
	_, err := pb.NewAuthClient(conn).UserChangePassword(ctx, &pb.AuthUserChangePasswordRequest{Name: root, Password: originPassword})
	return err
}
