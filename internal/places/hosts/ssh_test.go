package hosts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// Every login shell passes a script on as it is.
func TestLoginShells(t *testing.T) {
	const text = "it's \"100%\" $HOME `id` \\n !! ü\n\ttwo"
	for _, shell := range []string{"sh", "bash", "csh", "tcsh", "zsh", "fish"} {
		if _, err := exec.LookPath(shell); err != nil {
			continue
		}
		said, err := exec.Command(shell, "-c", forAnyShell("[ ! -e /none ] &&\nprintf %s "+escape.Shell(text))).Output()
		if err != nil || string(said) != text {
			t.Errorf("%s: %q, %v", shell, said, err)
		}
	}
}

// ssh refuses a command if the user's configuration has one, too.
func TestRemoteCommand(t *testing.T) {
	tier.NeedsProgram(t, "ssh")
	tier.Needs(t, "a user with a name, without which ssh doesn't start", exec.Command("id", "-un").Run())
	config := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(config, []byte("RemoteCommand tmux attach\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	args := append([]string{"-G"}, arguments(cluster.Host{Address: "127.0.0.1", Config: config}, "true")...) // it only prints its settings
	if said, err := exec.Command("ssh", args...).CombinedOutput(); err != nil || strings.Contains(string(said), "tmux") {
		t.Errorf("%v: %.200s", err, said)
	}
}

// The script removes its folder if the connection has ended before its first line.
func TestEndedWhileStarting(t *testing.T) {
	folder := t.TempDir()
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	read.Close()
	defer write.Close()
	script := exec.Command("sh", "-c", bootstrap(cluster.Host{Folder: folder}, folderName(), "sum", 1))
	script.Stdout = write
	if err := script.Run(); err == nil {
		t.Error("it has succeeded")
	}
	if left, err := os.ReadDir(folder); err != nil || len(left) > 0 {
		t.Errorf("left: %v, %v", left, err)
	}
}

// A run records an agent's folder, so that it can be removed later.
func TestRemove(t *testing.T) {
	_, folder := dial(t, cluster.Host{}) // which puts another ssh into PATH
	var kinds, notes []string
	h, err := Dial(bounded(t), cluster.Host{Address: "here", Folder: folder}, filepath.Join(t.TempDir(), "log"), func(kind, what string) error {
		if kind != "pid" {
			kinds, notes = append(kinds, kind), append(notes, what)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := h.Close(); err != nil || len(kinds) != 2 || kinds[0] != Created || kinds[1] != Removed || notes[0] != notes[1] {
		t.Fatalf("recorded %q, %q: %v", kinds, notes, err)
	}
	_, name, _ := strings.Cut(strings.TrimSuffix(notes[0], `"}`), `"name":"`)
	if err := os.Mkdir(filepath.Join(folder, name), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"removed directory " + name + " from here", ""} {
		if line, err := Remove(bounded(t), notes[0]); line != want || err != nil {
			t.Errorf("%q, %v; want %q", line, err, want)
		}
	}
	if left, err := os.ReadDir(folder); err != nil || len(left) != 1 {
		t.Errorf("the other agent's folder must stay: %v, %v", left, err)
	}
	if _, err := Remove(bounded(t), strings.Replace(notes[0], name, "other", 1)); err == nil {
		t.Error("removed a folder that isn't an agent's")
	}
}
