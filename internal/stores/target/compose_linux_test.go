//go:build !whitewater_portable

package target

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// containers returns a store with two services, which need no Docker: their image is empty, and they mount the host's programs.
func containers(t *testing.T, script string) *Store {
	tier.Needs(t, "containers", probes.Containers())
	self, _ := os.Executable()
	mounts := []container.Mount{{Kind: container.Host, Source: self, Target: "/server"}, {Kind: container.Volume, Source: "data", Target: "/volume"}}
	for _, dir := range []string{"/bin", "/lib", "/lib64", "/usr"} {
		if _, err := os.Stat(dir); err == nil {
			mounts = append(mounts, container.Mount{Kind: container.Host, Source: dir, Target: dir})
		}
	}
	mounts = append(mounts, container.Mount{Kind: container.Text, Target: "/volume/secret", File: container.File{Text: "in memory", Mode: 0o400}})
	project := &compose.Project{Request: compose.Request{Files: []string{"compose.yaml"}}, StartOrder: []int{1, 0}, Secrets: secrets.Values{"MOOD": "hunter2hunter2"}}
	for i, name := range []string{"kv-1", "kv-2"} {
		project.Members = append(project.Members, &compose.Service{
			Name: name, Names: []string{name}, Port: 80, Published: []string{fmt.Sprint(8081 + i)}, ImageID: "sha256:0123456789abcdef",
			Address: ports.Private{Address: netip.MustParsePrefix(fmt.Sprintf("10.0.0.%d/24", 11+i)), Gateway: netip.MustParseAddr("10.0.0.1")},
			Volumes: []compose.Volume{{Dir: ".", Target: "/volume", Seed: []compose.SeedFile{{Path: "kv.conf", Mode: 0o644, Content: []byte("seeded")}}}},
			Container: container.Spec{
				Name: name, Image: t.TempDir(), Dir: "/volume", Hostname: name, Mounts: mounts, Env: []string{"PATH=/usr/bin:/bin", "MOOD=hunter2hunter2"},
				Command: []string{"sh", "-c", script + fmt.Sprintf("; exec /server member n%d :80 kv-%d:80", i+1, 2-i)},
				Files:   map[string]container.File{"/etc/hosts": {Text: "10.0.0.11 kv-1\n10.0.0.12 kv-2\n"}},
			},
		})
	}
	return &Store{Name: "test", Command: compose.Command(), Compose: project, Ports: []string{"client"}}
}

func TestContainers(t *testing.T) {
	s := containers(t, `echo "started with $MOOD"; chown 5:5 . && grep -q memory secret || exit; touch /usr/escaped 2>/dev/null && exit; echo start >> /starts; cat /starts >> kv.conf; echo $MOOD > token`)
	s.Compose.Members[0].Needs = []compose.Dependency{{Member: 1, Healthy: true}}
	c, dir := launch(t, s, cluster.Spec{Nodes: 2, Net: true, Disks: true, KeepData: true})
	if answer, err := ask(t.Context(), c.Endpoints["n1"], "/ask"); !strings.HasPrefix(answer, "n2 hunter2hunter2 seededstart\n") {
		t.Fatalf("n1 heard %q, %v, from n2", answer, err)
	}
	if answer := acrossCut(t, c, "n1", "n2"); !strings.HasPrefix(answer, "n2 ") {
		t.Errorf("after a partition, n1 heard %q from n2", answer)
	}
	if c.Addresses["kv-2:80"] != "n2" || c.Addresses["localhost:8081"] != "n1" || c.Version != "image 0123456789ab" {
		t.Errorf("the cluster has the version %q, and the addresses %v", c.Version, c.Addresses)
	}
	bounded, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 3 { // a container that has only just been started must not miss the signal
		if err := c.Process.Stop(bounded, "n2"); err != nil {
			t.Fatal(err)
		}
		if err := c.Process.Start(t.Context(), "n2"); err != nil {
			t.Fatal(err)
		}
	}
	if err := sleep.Until(bounded, time.Millisecond, func() bool { return c.Status(bounded, "n2").Up }); err != nil {
		t.Fatalf("n2 didn't come back: %v", err)
	}
	if answer, _ := ask(t.Context(), c.Endpoints["n2"], "/"); !strings.HasSuffix(answer, "start\nstart\n") {
		t.Errorf("n2 answers %q, so it has lost its writable layer", answer)
	}
	evidence, err := c.Collect(t.Context())
	if err != nil || len(evidence[1].Exits) > 0 || !strings.HasPrefix(evidence[0].Outside, `"/starts" is on no volume`) {
		t.Errorf("evidence: %+v, %v", evidence, err)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	member := filepath.Join(dir, "nodes", "n1")
	if log, err := os.ReadFile(filepath.Join(member, logName)); !strings.HasPrefix(string(log), "started with {env.MOOD}\n") {
		t.Errorf("the log has %q, %v", log, err)
	}
	if token, err := os.ReadFile(filepath.Join(member, "data/token")); string(token) != "**************\n" {
		t.Errorf("the kept data has %q, %v", token, err)
	}
	if _, err := os.Stat(filepath.Join(member, container.StateDir)); err == nil || s.stray(member) == "" {
		t.Errorf("the writable layer is kept, or its changes are forgotten: %q", s.stray(member))
	}
}

// Data is what a member writes while it serves, and not what its entrypoint generates at each start.
func TestEvidenceOfWhereTheDataIs(t *testing.T) {
	const entrypoint = `mkdir -p /etc/kv; date +%N > /etc/kv/generated-$$$(date +%N); (until [ -e serving ]; do sleep 0.01; done; WRITE; rm serving) & true`
	for _, test := range []struct{ about, write, hidden, want string }{
		{"in place of old data", "echo 1 > wal-7", "wal-", ` false `},
		{"on no volume", "echo 1 > wal; mkdir -p /root/.cache; echo 1 > /root/.cache/wal", "", `"/root/.cache/wal" is on no volume; list the server's data and log directories in compose.data true `},
		{"in a copy", "echo 1 >> /own/old", "", `"/own/old" is in a copy of your files; list the server's data and log directories in compose.data true `},
		{"beside hidden settings", "echo 1 > wal-7", "wal- tuning.conf", `false /volume started empty, but the server didn't write files like all those in "/project/kv"`},
	} {
		t.Run(test.about, func(t *testing.T) {
			t.Parallel()
			s, own := containers(t, strings.Replace(entrypoint, "WRITE", test.write, 1)), t.TempDir()
			first := s.Compose.Members[0]
			if test.hidden != "" {
				first.Volumes[0].Hides, first.Volumes[0].Hidden = "/project/kv", strings.Fields(test.hidden)
			}
			first.Container.Mounts = append(slices.Clone(first.Container.Mounts[:len(first.Container.Mounts)-1]), container.Mount{Kind: container.Copy, Source: own, Target: "/own"})
			longAgo := time.Now().Add(-time.Hour)
			if err := errors.Join(os.WriteFile(own+"/old", []byte("entry"), 0o644), os.Chtimes(own+"/old", longAgo, longAgo)); err != nil {
				t.Fatal(err)
			}
			c, dir := launch(t, s, cluster.Spec{Nodes: 2, Net: true})
			signal := filepath.Join(dir, "nodes/n1/data/serving")
			for life := range 2 {
				for !c.Status(t.Context(), "n1").Up {
					time.Sleep(time.Millisecond)
				}
				if life == 1 {
					break
				}
				for err := os.WriteFile(signal, nil, 0o644); err == nil; _, err = os.Stat(signal) {
					time.Sleep(time.Millisecond)
				}
				if err := errors.Join(c.Process.Kill(t.Context(), "n1"), c.Process.Start(t.Context(), "n1")); err != nil {
					t.Fatal(err)
				}
			}
			all, err := c.Collect(t.Context())
			got := fmt.Sprintf("%s %t %s", all[0].Outside, all[0].DataOutside, all[0].Question)
			if asks := !strings.HasSuffix(test.want, " "); err != nil || asks && !strings.Contains(got, test.want) || !asks && got != test.want {
				t.Errorf("got %q, %v; want %q", got, err, test.want)
			}
		})
	}
}

// A member's disk has a seccomp listener, too, and Linux allows only one.
func TestDroppingRoot(t *testing.T) {
	tier.NeedsProgram(t, "setpriv")
	for _, disks := range []bool{false, true} {
		s := containers(t, `echo "$(setpriv --reuid=7 --regid=8 --clear-groups sh -c 'echo $(id -u):$(id -g)') $(id -u)"`)
		c, dir := launch(t, s, cluster.Spec{Nodes: 2, Net: true, Disks: disks})
		err := c.Close()
		if log, _ := os.ReadFile(filepath.Join(dir, "nodes/n1", logName)); err != nil || !strings.HasPrefix(string(log), "7:8 0\n") {
			t.Errorf("with disks: %t; the log has %q, %v", disks, log, err)
		}
	}
}

// In Docker, the server is PID 1, so scripts send their signals there.
func TestSignalsToInitReachTheServer(t *testing.T) {
	for _, signal := range []string{"HUP", "TERM"} {
		t.Run(signal, func(t *testing.T) {
			s := containers(t, fmt.Sprintf(`trap 'received=1' %[1]s; kill -%[1]s 1; until [ "$received" ]; do sleep 0.01; done`, signal))
			if c, _ := launch(t, s, cluster.Spec{Nodes: 2, Net: true}); !c.Status(t.Context(), "n1").Up {
				t.Error("n1 is down")
			}
		})
	}
}

// awaitPort9100 is a part of a script. /proc shows ports in hexadecimal.
const awaitPort9100 = "until grep -q :238C /proc/net/tcp*; do sleep 0.01; done; "

// In a stop, the server gets one signal and time to shut down, however the entrypoint has started it. Helpers aren't waited for.
func TestStopsOfContainers(t *testing.T) {
	tier.NeedsProgram(t, "setsid")
	const server = "env SHUTDOWN=drain /server member n1 :80 none"
	for about, script := range map[string]string{
		"a script that dies":                    server + "; exit",
		"a script that stops the server later":  "trap 'sleep 0.1; kill $!; wait $!; exit' TERM; " + server + " & wait",
		"a script that forwards and exits":      "trap 'kill $!; exit' TERM; " + server + " & wait",
		"a script in a script":                  "sh -c '" + server + "; exit'; exit",
		"a script that exits early":             "trap 'exit 0' TERM; " + server + " & wait",
		"a detached server":                     "setsid " + server + "; exit",
		"a parent that never reaps":             "(trap '' TERM; " + server + " & exec sleep 600) & wait",
		"a helper that listens on another port": "SHUTDOWN=hang /server member n1 :9100 none & " + awaitPort9100 + server + "; exit",
		"a helper that ignores SIGTERM":         "(trap '' TERM; exec sleep 600) & exec " + server,
		"a timer that starts in the shutdown":   "trap 'pid=$!; kill $pid; sleep 600 & wait $pid; exit' TERM; " + server + " & wait",
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			c, dir := launch(t, containers(t, script), cluster.Spec{Nodes: 2, Net: true})
			bounded, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if err := errors.Join(c.Process.Stop(bounded, "n1"), c.Close()); err != nil {
				t.Fatal(err)
			}
			if log, err := os.ReadFile(filepath.Join(dir, "nodes/n1", logName)); !strings.Contains(string(log), "drained; further signals: 0\n") {
				t.Errorf("the log has %q, %v", log, err)
			}
		})
	}
}

// A script that dies of SIGTERM doesn't hide that the server hangs, even if a proxy listens on the client port.
func TestAHungShutdownBehindAScript(t *testing.T) {
	const server = "SHUTDOWN=hang /server member n1 "
	for about, script := range map[string]string{
		"on the client port": server + ":80 none; exit",
		"behind a proxy":     server + ":9100 none & " + awaitPort9100 + "/server member n1 :80 none; exit",
	} {
		t.Run(about, func(t *testing.T) {
			t.Parallel()
			s := containers(t, script)
			s.Ports, s.PortNumbers = []string{"client", "store"}, map[string]string{"store": "9100"}
			c, _ := launch(t, s, cluster.Spec{Nodes: 2, Net: true})
			patience, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			defer cancel()
			if err := c.Process.Stop(patience, "n1"); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the stop returned %v", err)
			}
		})
	}
}

// A crash that only shows in an exit status counts, whether it is the server's or the program's. A broken pipe or a helper's crash doesn't.
func TestCrashesInTheShutdownOfAContainer(t *testing.T) {
	const server, crashed = " /server member n1 :80 none", "signal: segmentation fault"
	for _, test := range []struct{ about, script, want string }{
		{"behind a script", "SHUTDOWN=SEGV" + server + "; exit", crashed},
		{"the program", "trap 'kill -SEGV $$' TERM;" + server + " & wait", crashed},
		{"reaped by a script", "trap 'kill $!; wait; exit 0' TERM; SHUTDOWN=BUS" + server + " & wait", "signal: bus error"},
		{"a broken pipe", "SHUTDOWN=PIPE" + server + "; exit", ""},
		{"a helper", "(sh -c 'until [ -e down ]; do sleep 0.01; done; kill -SEGV $$' &); trap 'touch down; exit' TERM;" + server + " & wait", ""},
	} {
		t.Run(test.about, func(t *testing.T) {
			t.Parallel()
			c, _ := launch(t, containers(t, test.script), cluster.Spec{Nodes: 2, Net: true})
			bounded, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			stopErr := c.Process.Stop(bounded, "n1")
			if errors.Is(stopErr, context.DeadlineExceeded) {
				t.Fatal(stopErr)
			}
			e, err := c.Collect(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			for _, exit := range e[0].Exits {
				got += exit.Status
			}
			if got != test.want {
				t.Errorf("got the exit %q, want %q; the stop returned %v", got, test.want, stopErr)
			}
		})
	}
}

func TestTheRecordOfWritesHasNoSecret(t *testing.T) {
	var recorded []byte
	r := &system{Store: &Store{Compose: &compose.Project{Secrets: secrets.Values{"TOKEN": "hunter2"}}}}
	r.spec.Written = func(op writelog.Op) { recorded = op.Data }
	r.maskWrites()
	written := []byte("token=hunter2")
	if r.spec.Written(writelog.Op{Data: written}); string(recorded) != "token=*******" || string(written) != "token=hunter2" || *r.masked.Load() != "TOKEN" {
		t.Errorf("%q was recorded as %q", written, recorded)
	}
}

func TestOnlyAnOrderlyExitIsLeftToTheRestartPolicy(t *testing.T) {
	for _, test := range []struct {
		policy, status, lastWords string
		want                      bool
	}{
		{"always", "exit status 1", `level=fatal msg="no leader to join"`, true},
		{"always", "exit status 0", "", true},
		{"on-failure:3", "exit status 0", "", false},
		{"", "exit status 1", "", false},
		{"always", "exit status 135", "", false},
		{"always", "exit status 1", "panic: lost entry 7", false},
	} {
		e := history.Evidence{Exits: []history.Exit{{Status: test.status, Tail: []string{test.lastWords}}}}
		explainExits(&compose.Service{Restarts: test.policy}, &e)
		if e.Exits[0].Restartable != test.want {
			t.Errorf("%+v: got %t", test, e.Exits[0].Restartable)
		}
	}
}

// Neither a kill from outside nor a mount that has vanished is a crash of the store.
func TestExitsThatAreNotTheStoresFault(t *testing.T) {
	s, config := containers(t, "test -e stop && kill -9 $$; touch stop"), filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(config, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	second := &s.Compose.Members[1].Container
	second.Mounts = append(slices.Clip(second.Mounts), container.Mount{Kind: container.Host, Source: config, Target: "/config"})
	c, _ := launch(t, s, cluster.Spec{Nodes: 2, Net: true})
	os.Remove(config)
	for _, id := range c.Nodes {
		if err := errors.Join(c.Process.Kill(t.Context(), id), c.Process.Start(t.Context(), id)); err != nil {
			t.Fatal(err)
		}
		for c.Process.State(id) == "running" {
			time.Sleep(time.Millisecond)
		}
	}
	e, err := c.Collect(t.Context())
	if err != nil || e[0].Exits[0].Status != "signal: killed" || e[0].Exits[0].NeverRan || !e[1].Exits[0].NeverRan {
		t.Errorf("evidence: %+v, %v", e, err)
	}
}
