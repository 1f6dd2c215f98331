package kube

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
)

// The test binary is also the agent.
func TestMain(m *testing.M) {
	if hosts.MaybeServe() {
		return
	}
	if len(os.Args) == 2 && os.Args[1] == "member" {
		fmt.Println("started")
		select {}
	}
	if len(os.Args) == 3 && os.Args[1] == "listen" {
		dir, _ := os.Getwd()
		fmt.Println("in", dir)
		fmt.Println(http.ListenAndServe(os.Args[2], http.NotFoundHandler()))
		return
	}
	os.Exit(m.Run())
}

// real returns a client for the Kubernetes cluster of this variable, which names a context. tools/test-kube.sh makes one.
func real(t *testing.T) (*Client, cluster.Kube) {
	at := cluster.Kube{Context: os.Getenv("WHITEWATER_TEST_KUBE"), Namespace: "default"}
	if at.Context == "" {
		tier.Lacks(t, "a Kubernetes cluster, whose context WHITEWATER_TEST_KUBE names")
	}
	c, err := Open(at.Context, at.Namespace)
	if err != nil {
		t.Fatal(err)
	}
	return c, at
}

// A load generator's pod runs a process until its connection ends. Then nothing is left. Members' pods are tested by package etcd.
func TestPods(t *testing.T) {
	c, at := real(t)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	var notes []string
	began := time.Now()
	at.Generators = 1
	p, err := c.Launch(ctx, at, 1, func(kind, _ string) error { notes = append(notes, kind); return nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("two pods run after %v", time.Since(began))
	began = time.Now()
	h, err := p.Dial(ctx, 1, filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err, p.Close())
	}
	t.Logf("an agent runs after %v more", time.Since(began))
	began = time.Now()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if program, err = h.Install(ctx, program); err != nil {
		t.Error(err)
	}
	member, err := h.Start(machine.Command{Name: "n2", Path: program, Args: []string{"member"}, Log: "log"})
	if err != nil {
		t.Error(err)
	} else if err := member.Pause(ctx); err != nil || member.State() != "paused" {
		t.Errorf("%s, want paused: %v", member.State(), err)
	}
	t.Logf("a process is paused after %v more", time.Since(began))
	began = time.Now()
	if err := h.Close(); err != nil {
		t.Error(err)
	}
	t.Logf("the agent has ended after %v more", time.Since(began))
	began = time.Now()
	if err := p.Close(); err != nil {
		t.Error(err)
	}
	t.Logf("the pods are gone after %v more", time.Since(began))
	if left, err := remove(ctx, c, p.Name); left || err != nil {
		t.Errorf("pods were left: %v, %v", left, err)
	}
	if len(notes) != 2 || notes[0] != Created || notes[1] != Removed {
		t.Errorf("noted %q", notes)
	}
}
