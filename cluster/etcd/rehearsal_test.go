package etcd

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/releases/releasestest"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// rehearsal runs a short load without faults on copies of the data, and checks it as `whitewater run --from` does. fields are more fields
// of the scenario's target, in YAML.
func rehearsal(t *testing.T, from []string, fields ...string) *reports.Summary {
	t.Helper()
	source, err := ExamineSource(from)
	if err != nil {
		t.Fatal(err)
	}
	fields = append(fields, fmt.Sprintf("from: [%s], nodes: %d, heartbeat-interval: 50ms", strings.Join(from, ", "), max(1, source.Folders())))
	file := filepath.Join(t.TempDir(), "rehearsal.yaml")
	text := "version: 1\nname: rehearsal\nseed: 1\ntarget: { " + strings.Join(fields, ", ") + " }\nload: { total: 200, rate: 0, warmup: 0s }\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Find(file, harness.Names())
	if err != nil {
		t.Fatal(err)
	}
	recorded, err := harness.Run(bounded(t), harness.Config{Scenario: s, Driver: Driver, Store: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	sum, err := harness.Judge(bounded(t), recorded, s, harness.KeepFailed, reports.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// wantPass fails the test unless the rehearsal has passed, and its result contains the texts.
func wantPass(t *testing.T, sum *reports.Summary, texts ...string) {
	t.Helper()
	var shown strings.Builder
	if err := terminal.WriteResult(&shown, sum, terminal.Style{}); err != nil {
		t.Fatal(err)
	}
	if sum.Exit != reports.ExitPass {
		t.Fatalf("the rehearsal didn't pass:\n%s", &shown)
	}
	said := "with " + sum.Meta.Data + "\n" + strings.Join(sum.Warnings, "\n")
	for _, text := range texts {
		if !strings.Contains(said, text) {
			t.Errorf("the result lacks %q:\n%s", text, said)
		}
	}
}

func threeKeys(o *origin) *origin {
	o.do(putKey("/app/1", 0), putKey("/app/2", 0), putKey("/app/3", 0))
	return o
}

func TestFromBumpedRevision(t *testing.T) {
	t.Parallel()
	releasestest.Tool(t, releases.Etcdutl)
	o := threeKeys(newOrigin(t, "", 1))
	o.restore(1, "--bump-revision=1000000", "--mark-compacted")
	o.do(putKey("/app/4", 0))
	wantPass(t, rehearsal(t, []string{o.snapshot()}), "with 4 keys")
}

// etcd logs requests before it decides to refuse them. A member that was stopped early must refuse them in the copy, too.
func TestFromRefusedRequests(t *testing.T) {
	t.Parallel()
	for name, binary := range map[string]string{"built-in": "", "old": oldEtcd} {
		t.Run(name, func(t *testing.T) {
			if binary != "" {
				tier.NeedsProgram(t, binary)
			}
			o := threeKeys(newOrigin(t, binary, 3))
			o.stop(o.members[2], syscall.SIGTERM)
			refused := func(user string, r request, want string) {
				t.Helper()
				until(t, "the refusal "+want, func() bool { return strings.Contains(fmt.Sprint(o.try(user, r)), want) })
			}
			o.do(enableAuth, changeRootPassword)
			refused("guest", putKey("/app/forbidden", 0), "permission denied")
			refused("guest", deleteKeys("\x00", "\x00"), "permission denied")
			refused(root, grantLease(7, 1<<40), "too large")
			refused(root, putKey("/app/leased", 7), "lease not found")
			o.do(alarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE))
			refused(root, putKey("/app/full", 0), "space exceeded")
			o.stopAll(syscall.SIGTERM)
			wantPass(t, rehearsal(t, o.directories(), "binary: '"+binary+"'"), "with 3 keys", "0 leases", "NOSPACE alarm")
		})
	}
}

// root has no password if it uses a client certificate. The scenario's own certificates and users must work all the same.
func TestFromRootWithoutPassword(t *testing.T) {
	t.Parallel()
	o := threeKeys(newOrigin(t, "", 1))
	o.do(addRootWithoutPassword, enableAuth)
	o.stopAll(syscall.SIGTERM)
	wantPass(t, rehearsal(t, o.directories(), "tls: true", "auth-token: simple"), "with 3 keys")
}

func TestFromAlarms(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts two clusters")
	o := threeKeys(newOrigin(t, "", 1))
	o.do(enableAuth, alarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE), alarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_CORRUPT))
	o.stopAll(syscall.SIGTERM)
	wantPass(t, rehearsal(t, []string{member.DatabaseIn(o.directories()[0])}), "with 3 keys", "NOSPACE alarm", "CORRUPT alarm",
		"a real restore needs --skip-hash-check")
}

// Two voters, a learner whose directory comes first, and a learner that never started. That is more learners than etcd allows by default.
func TestFromLearners(t *testing.T) {
	t.Parallel()
	o := threeKeys(newOrigin(t, "", 2, "--max-learners=2"))
	started := o.add(true)
	o.join(started)
	ids := []uint64{o.idOf(started), o.idOf(o.add(true))}
	o.stopAll(syscall.SIGTERM)
	from := o.directories()
	slices.Reverse(from)
	wantPass(t, rehearsal(t, from), "with 3 keys", fmt.Sprintf("learner %x was removed", ids[0]), fmt.Sprintf("learner %x was removed", ids[1]))
	if _, err := ExamineSource(from[:1]); err == nil || !strings.Contains(err.Error(), "2 voting members, but directories were given for only 0") {
		t.Errorf("only the learner's directory: %v", err)
	}
}

// etcd 3.5.1 to 3.5.19 leave promoted members marked as learners in the database. A rehearsal shows that, and doesn't repair it.
func TestFromStaleLearner(t *testing.T) {
	t.Parallel()
	o := newOrigin(t, "", 2)
	stale := fmt.Appendf(nil, "%x", o.idOf(o.members[0]))
	o.stopAll(syscall.SIGTERM)
	for _, dir := range o.directories() {
		db, err := bbolt.Open(member.DatabaseIn(dir), 0o600, nil)
		o.check(err)
		o.check(errors.Join(db.Update(func(tx *bbolt.Tx) error {
			members := tx.Bucket([]byte("members"))
			return members.Put(stale, bytes.Replace(members.Get(stale), []byte("{"), []byte(`{"isLearner":true,`), 1))
		}), db.Close()))
	}
	_, err := Launch(bounded(t), hurried(cluster.Spec{Dir: t.TempDir(), Nodes: 2, From: o.directories()}))
	if err == nil || !strings.Contains(err.Error(), string(stale)+" was promoted, but etcd") {
		t.Errorf("got %v", err)
	}
}

func TestFromFourMembersAndOneThatNeverStarted(t *testing.T) {
	t.Parallel()
	o := threeKeys(newOrigin(t, "", 4))
	o.add(false)
	o.stopAll(syscall.SIGKILL)
	sum := rehearsal(t, o.directories())
	if wantPass(t, sum, "with 3 keys", "never started"); len(sum.Meta.Nodes) != 4 {
		t.Errorf("the members are %v", sum.Meta.Nodes)
	}
}

// A vendor's server restores a compressed snapshot with the etcdutl next to it, and that tool checks the checksum.
func TestFromVendorBuild(t *testing.T) {
	etcdutl := releasestest.Tool(t, releases.Etcdutl)
	t.Setenv("XDG_CACHE_HOME", releasestest.CacheHome(t, releases.Version(member.Version()), releases.Etcdutl))
	o := threeKeys(newOrigin(t, "", 1))
	snapshot, err := os.ReadFile(o.snapshot())
	if err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	server, calls := filepath.Join(dir, "etcd"), filepath.Join(dir, "calls")
	for name, script := range map[string]string{
		"etcd": fmt.Sprintf(`[ "$1" = --version ] && { echo "etcd Version: %s-vendor1"; exit; }; export %s=1; exec '%s' "$@"`,
			member.Version(), member.Env, self),
		"etcdutl": fmt.Sprintf(`echo "$@" >> '%s'; exec '%s' "$@"`, calls, etcdutl),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	wantPass(t, rehearsal(t, gzipped(t, snapshot), "binary: "+server), "with 3 keys")
	if args, err := os.ReadFile(calls); err != nil || bytes.Contains(args, []byte(skipHashCheck)) {
		t.Errorf("the vendor's etcdutl was called with %q, %v", args, err)
	}

	// Without that tool, the one of the nearest release does it.
	if err := os.Remove(filepath.Join(dir, "etcdutl")); err != nil {
		t.Fatal(err)
	}
	c := launch(t, cluster.Spec{Nodes: 1, Binary: server, From: gzipped(t, snapshot)})
	if !strings.HasPrefix(c.Data.Doc, "3 keys") {
		t.Errorf("it started with %s", c.Data.Doc)
	}
}

func gzipped(t *testing.T, data []byte) []string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	w.Write(data)
	w.Close()
	path := filepath.Join(t.TempDir(), "backup.db.gz")
	if err := os.WriteFile(path, packed.Bytes(), 0o400); err != nil {
		t.Fatal(err)
	}
	return []string{path}
}

func addRootWithoutPassword(ctx context.Context, conn *grpc.ClientConn) error {
	_, err := pb.NewAuthClient(conn).UserAdd(ctx, &pb.AuthUserAddRequest{Name: root, Options: &authpb.UserAddOptions{NoPassword: true}})
	return ignore(err, "already exists")
}

// The copy of data that needed a login needs one too, and its password is neither the original's nor one that others could know.
func TestFromNeedsLogin(t *testing.T) {
	t.Parallel()
	o := threeKeys(newOrigin(t, "", 1))
	o.do(enableAuth)
	o.stopAll(syscall.SIGTERM)
	ctx := bounded(t)
	c, err := Launch(ctx, hurried(cluster.Spec{Dir: t.TempDir(), Nodes: 1, From: o.directories()}))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	conn, err := grpc.NewClient(c.Endpoints["n1"], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte("/app/1")}); !anonymous(err) {
		t.Errorf("a read without a login: %v", err)
	}
	for _, password := range []string{root, originPassword} {
		_, err := pb.NewAuthClient(conn).Authenticate(ctx, &pb.AuthenticateRequest{Name: root, Password: password})
		if err == nil || !strings.Contains(err.Error(), "invalid user ID or password") {
			t.Errorf("a login with %q: %v", password, err)
		}
	}
}
