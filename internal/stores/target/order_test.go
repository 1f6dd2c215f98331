//go:build unix

package target

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// joining is a store whose members say with which arguments they were started.
func joining() *Store {
	s := withoutProbes()
	args := func(name string) []string { return []string{"member", name + "-{index}", "{address}", "{n1.address}"} }
	s.Command, s.FirstArgs, s.RestartArgs = append(s.Command[:1:1], args("joins")...), args("creates"), args("returns")
	s.Ready = Probe{HTTP: "/"}
	return s
}

// startedAs returns the first word of each member's answer, once it gives one.
func startedAs(t *testing.T, c *cluster.Cluster) (all []string) {
	t.Helper()
	for _, node := range c.Nodes {
		var answer string
		if err := retry(t.Context(), func() (err error) { answer, err = ask(t.Context(), c.Endpoints[node], "/"); return err }); err != nil {
			t.Fatal(err)
		}
		all = append(all, strings.Fields(answer)[0])
	}
	return all
}

// The others are only started when the first member leads. No member creates the cluster or joins it a second time.
func TestStartInOrder(t *testing.T) {
	statuses := 0
	p := &scripted{answer: func(node history.NodeID, _ cluster.Question) (cluster.Reply, error) {
		if statuses++; statuses > 3 {
			return cluster.Reply{SaysLeader: true, Leader: "n1"}, nil
		}
		if node != "n1" {
			t.Errorf("%s runs before there is a leader", node)
		}
		return cluster.Reply{SaysLeader: true}, nil
	}}
	c, _ := launch(t, joining(), cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus)})
	if got := fmt.Sprint(startedAs(t, c)); got != "[creates-0 joins-1 joins-2]" {
		t.Errorf("at first: %s", got)
	}
	for _, node := range c.Nodes[:2] {
		if err := c.Process.Kill(t.Context(), node); err != nil {
			t.Fatal(err)
		}
		if err := c.Process.Start(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	}
	if got := fmt.Sprint(startedAs(t, c)); got != "[returns-0 returns-1 joins-2]" {
		t.Errorf("after restarts: %s", got)
	}
}

// refusing is a client whose first writes fail.
type refusing struct {
	cluster.Client
	do func() history.Outcome
}

func (c refusing) Close() error { return nil }

func (c refusing) Do(context.Context, history.Request) history.Result {
	return history.Result{Outcome: c.do()}
}

// If members don't say which one leads, the others wait until the first one has acknowledged a write.
func TestStartInOrderWithoutLeader(t *testing.T) {
	writes, dir := 0, t.TempDir()
	write := func() history.Outcome {
		if _, err := os.Stat(filepath.Join(dir, "nodes", "n2", logName)); err == nil {
			t.Error("n2 was started before a write was acknowledged")
		}
		if writes++; writes < 3 {
			return history.Fail
		}
		return history.OK
	}
	program := &cluster.Program{Dial: func(context.Context, history.NodeID, cluster.Way) (cluster.Client, error) {
		return refusing{do: write}, nil
	}}
	c, err := joining().Driver("").Launch(t.Context(), cluster.Spec{Nodes: 2, Dir: dir, Program: program})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil || writes != 3 {
		t.Errorf("%d writes, %v", writes, err)
	}
}

// After a power cut, all members start at once, as they do with their data, and at the addresses that they had.
func TestStartAfterPowerCut(t *testing.T) {
	first, _ := launch(t, joining(), cluster.Spec{Nodes: 2})
	addresses := fmt.Sprintf(`{"n1":{"client":%q},"n2":{"client":%q}}`, first.Endpoints["n1"], first.Endpoints["n2"])
	dir := t.TempDir()
	for name, text := range map[string]string{AddressesFile: addresses, "nodes/n2/data/log": "entry"} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for _, node := range first.Nodes { // its ports stay reserved, so that no other test takes them
		if err := first.Process.Kill(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	}
	c, err := joining().Driver("").Launch(t.Context(), cluster.Spec{Nodes: 2, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got := startedAs(t, c); !slices.Equal(got, []string{"returns-0", "returns-1"}) || !maps.Equal(c.Endpoints, first.Endpoints) {
		t.Errorf("started as %v at %v, want %v", got, c.Endpoints, first.Endpoints)
	}
}
