//go:build linux && !whitewater_portable

package target

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/hosts/hoststest"
)

// On a host, a member gets the files that the target file names and no others, and its probes run there. What it has started ends
// with the run.
func TestOnHost(t *testing.T) {
	tier.Slow(t, "it copies the test's program to a host")
	host := hoststest.Serve(t)
	s := store()
	s.Folder = t.TempDir()
	for name, text := range map[string]string{
		"my start.sh":  "#!/bin/sh\nsetsid sleep 600 & echo $! >child\nexec \"$@\"\n",
		"lib/greeting": "hello",
		"secret":       "",
	} {
		path := filepath.Join(s.Folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	s.Command = append([]string{"{here}/my start.sh"}, s.Command...)
	s.Files["kv.conf"] = "{host} {here}/lib/"
	s.Files["{data}/myid"] = "{number}"
	s.Ready = Probe{Command: []string{"sh", "-c", "test -s {data}/myid && test -s child && cat {here}/lib/greeting"}, Contains: "hello"}
	s.Setup = []string{"sh", "-c", "case $PWD in " + host.Folder + "/*) ;; *) false ;; esac"}
	c, dir := launch(t, s, cluster.Spec{Nodes: 3, Hosts: []cluster.Host{host}, Site: hosts.OpenSite, KeepData: true})

	for _, id := range c.Nodes { // the probe doesn't show that they listen
		for _, err := ask(t.Context(), c.Endpoints[id], "/"); err != nil; _, err = ask(t.Context(), c.Endpoints[id], "/") {
			time.Sleep(time.Millisecond)
		}
	}
	if answer := acrossCut(t, c, "n1", "n2"); !strings.HasPrefix(answer, "n2 2 of 3 127.0.0.1 "+host.Folder) {
		t.Errorf("n1 heard %q from n2", answer)
	}
	installed, _ := filepath.Glob(filepath.Join(host.Folder, "*", "installed", s.Folder, "*"))
	if len(installed) != 2 {
		t.Errorf("copied %q; want the script and lib", installed)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	child, err := os.ReadFile(filepath.Join(dir, "nodes", "n1", "child"))
	if err != nil {
		t.Fatalf("the member's files weren't fetched: %v", err)
	}
	if command, _ := os.ReadFile("/proc/" + strings.TrimSpace(string(child)) + "/cmdline"); len(command) > 0 {
		t.Errorf("left behind: %q", command)
	}
}

// What can't work on a host is one error that says why.
func TestImpossibleOnHost(t *testing.T) {
	tier.Slow(t, "it copies the test's program to a host")
	host := hoststest.Serve(t)
	host.Keep = true
	for _, test := range []struct {
		program string
		net     bool
		want    string
	}{
		{"{here}/missing", false, "missing: no such file or directory (each {here}/PATH in the target file must be"},
		{"not-installed", false, `launch n1: 127.0.0.1: start n1: exec: "not-installed": executable file not found in $PATH (programs outside`},
		{"sleep", true, "only possible on the machine that Whitewater runs on (omit --net"},
	} {
		s := store()
		s.Folder, s.Command = t.TempDir(), []string{test.program}
		spec := cluster.Spec{Dir: t.TempDir(), Hosts: []cluster.Host{host}, Site: hosts.OpenSite, Net: test.net}
		if _, err := s.Driver("").Launch(t.Context(), spec); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %q", err, test.want)
		}
	}
}

// A path after {here} ends where a shell or a file of settings would end it, unless a longer one exists.
func TestPathLength(t *testing.T) {
	folder := t.TempDir()
	if err := os.MkdirAll(filepath.Join(folder, "lib", "my jars"), 0o700); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"":                    "",
		" --verbose":          "",
		"/lib/":               "/lib",
		"/lib:/usr/lib":       "/lib",
		"/lib\" }\nport: 1":   "/lib",
		"/lib/my jars --fast": "/lib/my jars",
		"/lib/a*.jar":         "/lib",
		"/missing file":       "/missing",
	} {
		if got := text[:pathLength(folder, text)]; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// Hosts are never ignored: members don't run on this machine in their place.
func TestHostsWithoutSite(t *testing.T) {
	_, err := store().Driver("").Launch(t.Context(), cluster.Spec{Dir: t.TempDir(), Hosts: []cluster.Host{{Address: "127.0.0.1"}}})
	if err == nil || !strings.Contains(err.Error(), "sites.Driver") {
		t.Errorf("launched: %v", err)
	}
}

// The script outlives its server, so only the agent on the host can see the crash.
func TestACrashBehindAScriptOnAHost(t *testing.T) {
	tier.Slow(t, "it copies the test's program to a host")
	host, s, trigger := hoststest.Serve(t), store(), filepath.Join(t.TempDir(), "crash")
	script := `SHUTDOWN=SEGV "$@" & until [ -e "$0" ]; do sleep 0.01; done; kill $!; wait; echo reaped; sleep 600`
	s.Command = append([]string{"sh", "-c", script, trigger}, s.Command...)
	c, _ := launch(t, s, cluster.Spec{Nodes: 2, Hosts: []cluster.Host{host}, Site: hosts.OpenSite})
	c.Status(t.Context(), "n1")
	_, err := c.Collect(t.Context()) // the agent has found the server by then
	if err := errors.Join(err, os.WriteFile(trigger, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	for !slices.Contains(c.Logs.Tail("n1", 3), "reaped") {
		time.Sleep(10 * time.Millisecond)
	}
	if e, err := c.Collect(t.Context()); err != nil || len(e[0].Exits) != 1 {
		t.Errorf("got %+v: %v", e, err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
}
