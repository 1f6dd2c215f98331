package etcd

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
)

// The test binary also runs as a member, and as a harness that is killed.
func TestMain(m *testing.M) {
	if hosts.MaybeServe() {
		return
	}
	if ran, err := MaybeClient(); ran {
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		return
	}
	if os.Getenv(inPost) != "" {
		if err := writer(); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		return
	}
	if dir := os.Getenv("WHITEWATER_TEST_HARNESS"); dir != "" {
		harnessToKill(dir)
		return
	}
	tier.MostlyWaiting()
	os.Exit(m.Run())
}

// harnessToKill launches a cluster, prints what it owns, cuts a link, and waits to be killed.
func harnessToKill(dir string) {
	c, err := sites.Driver(Driver).Launch(context.Background(), cluster.Spec{Dir: dir, Hosts: hostsToUse(), Own: func(kind, what string) error {
		_, err := fmt.Println(kind, what)
		return err
	}})
	if err == nil {
		err = c.Network.Cut("n1", "n2")
	}
	fmt.Println("launched", err)
	select {} // until it is killed
}

func bounded(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !ok(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// hurried shortens the election timeout. On a busy machine, the leader may then change more often.
func hurried(spec cluster.Spec) cluster.Spec {
	spec.Heartbeat, spec.Election = 30*time.Millisecond, 300*time.Millisecond
	return spec
}

// launch launches a cluster for a test that works with any number of changes of leader.
func launch(t *testing.T, spec cluster.Spec) *cluster.Cluster {
	t.Helper()
	tier.Slow(t, "it starts a real cluster")
	spec = hurried(spec)
	if spec.Dir == "" {
		spec.Dir = t.TempDir()
	}
	c, err := Launch(bounded(t), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return c
}

func dial(t *testing.T, c *cluster.Cluster, id history.NodeID) cluster.Client {
	t.Helper()
	client, err := c.Dial(bounded(t), id)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}
