//go:build linux && !whitewater_portable

package procs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// A process that left its group is found by its family, and no other process is.
func TestFamily(t *testing.T) {
	one := "one" + strconv.Itoa(os.Getpid()) // another run of this test has another family
	child := parent(t, "deserter", "", FamilyVariable+"="+one)
	if !Alive(child) {
		t.Fatalf("%q has ended", child)
	}
	for _, other := range []string{"", "on", one + "x", "two"} {
		if ended, err := Cleanup(bounded(t), []Owned{{Family, other}}); len(ended) > 0 || err != nil {
			t.Errorf("family %q: %q, %v", other, ended, err)
		}
	}
	if ended, err := Cleanup(bounded(t), []Owned{{Family, one}}); len(ended) != 1 || err != nil || Alive(child) {
		t.Errorf("ended %q, %v", ended, err)
	}
}

func TestEndFamily(t *testing.T) {
	own := "own" + strconv.Itoa(os.Getpid())
	child := parent(t, "deserter", "", FamilyVariable+"="+own)
	if err := EndFamily(bounded(t), own+"x"); err != nil || !Alive(child) {
		t.Fatalf("the end of another family has ended %q: %v", child, err)
	}
	if err := EndFamily(bounded(t), own); err != nil || Alive(child) {
		t.Errorf("%q is still alive: %v", child, err)
	}
}

// Programs may overwrite their environment. Then the folder and the group together identify them, and neither does alone.
func TestFamilyByFolder(t *testing.T) {
	folder := t.TempDir()
	member := filepath.Join(folder, "n1")
	if err := os.Mkdir(member, 0o755); err != nil {
		t.Fatal(err)
	}
	child := parent(t, "deserter", member)
	group, _, _ := strings.Cut(child, " ") // it leads its own group
	for _, others := range [][]Owned{
		{{Family, "one " + folder}},
		{{Family, "one " + t.TempDir()}, {"pid", group + " 1"}},
	} {
		if ended, err := Cleanup(bounded(t), others); len(ended) > 0 || err != nil {
			t.Errorf("%v: %q, %v", others, ended, err)
		}
	}
	if ended, err := Cleanup(bounded(t), []Owned{{Family, "one " + folder}, {"pid", group + " 1"}}); len(ended) != 1 || err != nil || Alive(child) {
		t.Errorf("ended %q, %v", ended, err)
	}
}

// The environment of a process is unreadable for a moment whenever it executes another program.
func TestFamilyDuringExec(t *testing.T) {
	const script = `exec /bin/sh -c "$0" "$0"`
	cmd := exec.Command("/bin/sh", "-c", script, script)
	cmd.Env = append(os.Environ(), FamilyVariable+"=restless")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	for attempt := range 500 {
		if !marked("/proc/"+strconv.Itoa(cmd.Process.Pid), "restless") {
			t.Fatalf("attempt %d missed the process", attempt)
		}
	}
}
