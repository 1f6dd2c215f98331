package etcd

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clustertest"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
)

// inHosts is the folder of the test's hosts, for programs that run in their network.
const inHosts = "WHITEWATER_TEST_HOSTS"

// hostsToUse are the test's hosts; none outside of their network.
func hostsToUse() (all []cluster.Host) {
	dir := os.Getenv(inHosts)
	for i := 1; i <= 2 && dir != ""; i++ {
		all = append(all, cluster.Host{Address: fmt.Sprintf("10.99.0.%d", i), Config: filepath.Join(dir, "ssh_config")})
	}
	return all
}

// testHosts are two hosts with real SSH servers, in network namespaces.
type testHosts struct {
	t   *testing.T
	dir string
}

func newHosts(t *testing.T) testHosts {
	tier.Slow(t, "it copies the test's program to hosts")
	tier.NeedsProgram(t, "/usr/sbin/sshd")
	tier.NeedsProgram(t, "ssh")
	tier.NeedsProgram(t, "ip")
	if out, err := exec.Command("unshare", "--net", "--mount", "true").CombinedOutput(); err != nil || os.Geteuid() != 0 {
		tier.Lacks(t, "the right to make network namespaces "+string(out))
	}
	h := testHosts{t, filepath.Join(t.TempDir(), fmt.Sprintf("whitewater-%d-%s", os.Getpid(), t.Name()))}
	h.script("up", "2")
	t.Cleanup(func() { h.script("down") })
	return h
}

func (h testHosts) command(args ...string) *exec.Cmd {
	gocommand.AvoidTestCache() // the script may have changed
	cmd := exec.CommandContext(bounded(h.t), "../../tools/test-hosts.sh", args...)
	cmd.Env = append(os.Environ(), "TEST_HOSTS="+h.dir, inHosts+"="+h.dir)
	return cmd
}

func (h testHosts) script(args ...string) string {
	h.t.Helper()
	out, err := h.command(args...).CombinedOutput()
	if err != nil {
		h.t.Errorf("%v: %s", err, out)
	}
	return string(out)
}

// left returns the files and the number of processes on the hosts.
func (h testHosts) left() string {
	files, _ := filepath.Glob(filepath.Join(h.dir, "host-*", "tmp", "*")) // the pattern is valid
	processes := 0
	for i := 1; i <= 2; i++ {
		pids, err := exec.Command("ip", "netns", "pids", fmt.Sprintf("%s-%d", filepath.Base(h.dir), i)).Output()
		if err != nil {
			h.t.Error(err)
		}
		processes += strings.Count(string(pids), "\n")
	}
	return fmt.Sprintf("files %q, %d processes", files, processes)
}

// Members on two hosts pass the same tests as those on this machine. Nothing of them is left there.
func TestHosts(t *testing.T) {
	if use := hostsToUse(); use != nil {
		clustertest.Run(t, Driver, sites.Choose(cluster.Spec{Hosts: use}))
		return
	}
	h := newHosts(t)
	before := h.left()
	if out := h.script("run", os.Args[0], "-test.run=^TestHosts$", "-test.v"); !strings.Contains(out, "--- PASS: TestHosts/") {
		t.Errorf("no tests: %s", out)
	}
	until(t, "the hosts are as before", func() bool { return h.left() == before })
}

// If the harness is killed while a link is cut, the agents end the members and remove their files.
func TestKilledWithHosts(t *testing.T) {
	h := newHosts(t)
	before := h.left()
	harness := h.command("run", os.Args[0])
	harness.Env = append(harness.Env, "WHITEWATER_TEST_HARNESS="+t.TempDir())
	out, err := harness.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := harness.Start(); err != nil {
		t.Fatal(err)
	}
	launched := ""
	for lines := bufio.NewScanner(out); !strings.HasPrefix(launched, "launched") && lines.Scan(); {
		launched = lines.Text()
	}
	if launched != "launched <nil>" || h.left() == before {
		t.Errorf("%s: %s", launched, h.left())
	}
	_ = harness.Process.Kill() // it runs the test's program itself by now
	_ = harness.Wait()
	until(t, "the hosts are as before", func() bool { return h.left() == before })
}

// A host that can't be reached is a problem of the environment, and its reason is ssh's.
func TestNoHost(t *testing.T) {
	config := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(config, []byte("Host nowhere\n  ProxyCommand false\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := Launch(context.Background(), sites.Choose(cluster.Spec{Dir: t.TempDir(), Hosts: []cluster.Host{{Address: "nowhere", Config: config}}}))
	if err == nil || !strings.Contains(err.Error(), "start the agent on nowhere: ") || !strings.Contains(err.Error(), "  | ") {
		t.Errorf("%v", err)
	}
}
