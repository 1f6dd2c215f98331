package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/places/hosts/hoststest"
)

// goCaches lets the script's go command use this machine's module proxy and caches, and shares the programs that Whitewater builds. It
// passes GOFLAGS on, because other compiler flags would compile every package again.
func goCaches(ts *testscript.TestScript, neg bool, args []string) {
	out, err := exec.Command("go", "env", "-json", "GOCACHE", "GOFLAGS", "GOMODCACHE", "GOPROXY", "GOSUMDB", "GONOSUMDB", "GOPRIVATE").Output()
	ts.Check(err)
	settings := map[string]string{}
	ts.Check(json.Unmarshal(out, &settings))
	for name, value := range settings {
		ts.Setenv(name, value)
	}
	for _, name := range []string{"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_FILE"} {
		ts.Setenv(name, os.Getenv(name))
	}
	ts.Setenv("HOME", ts.Getenv("WORK"))
	cache, err := os.UserCacheDir()
	ts.Check(err)
	ts.Setenv("XDG_CACHE_HOME", cache)
}

// storyTest is the key under which a story has its *testing.T.
type storyTest struct{}

// slow puts a story into the slow tier, for a reason: slow 'it builds a store'.
func slow(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: slow REASON")
	}
	tier.Slow(ts.Value(storyTest{}).(*testing.T), args[0])
}

// sshHost starts an SSH server on loopback, and writes a file of hosts for it: sshhost hosts.yaml. $HOST_FOLDER is its directory.
func sshHost(ts *testscript.TestScript, _ bool, args []string) {
	h := hoststest.Serve(ts.Value(storyTest{}).(*testing.T))
	const text = "hosts:\n  - { address: %s, port: %d, key: %q, config: %q, folder: %q }\n"
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), fmt.Appendf(nil, text, h.Address, h.Port, h.Key, h.Config, h.Folder), 0o644))
	ts.Setenv("HOST_FOLDER", h.Folder)
}

// condition adds conditions to those of stories. [sources]: the source code of etcd 3.4.3 can be downloaded.
// [networks]: members can have networks of their own. [fuse]: they can have disks of their own.
// [native-linux]: this is Linux, and not the portable build. [tracing]: simulations can trace programs.
func condition(name string) (bool, error) {
	if name == "native-linux" {
		return platform.Linux, nil
	}
	if name == "networks" {
		return probes.Networks() == nil, nil
	}
	if name == "tracing" {
		return probes.Tracing() == nil, nil
	}
	if name == "fuse" {
		return probes.Disks() == nil, nil
	}
	if name == "etcd-15220" {
		return installedEtcdHas("15220"), nil
	}
	if name != "sources" {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	return exec.Command("go", "mod", "download", "go.etcd.io/etcd@v0.0.0-20191023171146-3cf2f69b5738").Run() == nil, nil
}

// simulates puts a test that runs simulations into the slow tier.
func simulates(t *testing.T) {
	t.Helper()
	tier.Slow(t, "it builds a simulation")
	gocommand.AvoidTestCache() // a subprocess may start the build
	if !platform.Linux || runtime.GOARCH != "amd64" {
		tier.Lacks(t, "Linux on amd64")
	}
}
