// Package hoststest has an SSH server on loopback for tests.
package hoststest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

const sshd = "/usr/sbin/sshd"

// Serve starts OpenSSH's server at a free port of 127.0.0.1 until the test ends, and returns how to reach it. The host's folder is a
// new one. The test is skipped if OpenSSH isn't installed, or doesn't let this account log in.
func Serve(t *testing.T) cluster.Host {
	t.Helper()
	for _, program := range []string{sshd, "ssh", "ssh-keygen"} {
		tier.NeedsProgram(t, program)
	}
	dir := t.TempDir()
	key := filepath.Join(dir, "key") // of both the server and the user
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	public, err := os.ReadFile(key + ".pub")
	if err != nil {
		t.Fatal(err)
	}
	known, config := filepath.Join(dir, "known_hosts"), filepath.Join(dir, "config")
	for path, text := range map[string]string{
		known:  "test " + string(public),
		config: "HostKeyAlias test\nIdentitiesOnly yes\nIdentityAgent none\nUserKnownHostsFile " + known + "\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	command := []string{sshd, "-f", os.DevNull, "-h", key, "-o", "AuthorizedKeysFile=" + key + ".pub", "-o", "StrictModes=no"}
	if _, err := os.Stat("/run/sshd"); err != nil && os.Geteuid() == 0 { // root's server needs this folder, so it gets a /run of its own
		const script = `mount -t tmpfs tmpfs /run && mkdir -m 755 /run/sshd && exec "$@"`
		command = append([]string{"unshare", "--mount", "sh", "-c", script, "sh"}, command...)
	}
	if out, err := exec.Command(command[0], append(command[1:], "-t")...).CombinedOutput(); err != nil {
		tier.Lacks(t, fmt.Sprintf("the right to run sshd (%v: %s)", err, out))
	}
	port := listen(t, append(command, "-i"))
	login := exec.Command("ssh", "-F", config, "-i", key, "-o", "BatchMode=yes", "-p", strconv.Itoa(port), "127.0.0.1", "true")
	if out, err := login.CombinedOutput(); err != nil { // sshd refuses a locked account, for example
		tier.Lacks(t, fmt.Sprintf("an account that may log in (%v: %s)", err, out))
	}
	return cluster.Host{Address: "127.0.0.1", Port: port, Key: key, Config: config, Folder: t.TempDir()}
}

// listen runs a command for each connection, as inetd does. So no other program can take the port first.
func listen(t *testing.T, command []string) (port int) {
	l, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := l.AcceptTCP()
			if err != nil {
				return
			}
			socket, err := conn.File()
			conn.Close()
			if err != nil {
				t.Error(err)
				return
			}
			server := exec.CommandContext(t.Context(), command[0], command[1:]...)
			server.Stdin, server.Stdout = socket, socket
			serving.Go(func() {
				defer socket.Close()
				_ = server.Run() // the client reports what went wrong
			})
		}
	})
	t.Cleanup(func() {
		l.Close()
		serving.Wait()
	})
	return l.Addr().(*net.TCPAddr).Port
}
