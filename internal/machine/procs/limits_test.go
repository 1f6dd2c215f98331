//go:build linux && !whitewater_portable

package procs

import (
	"os"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// A limited process has as much as it may have, and the limit is gone when it is lifted. One that has ended has none.
func TestLimits(t *testing.T) {
	p, _ := start(t, "sleep")
	ready(t, p) // a process that is still starting needs more than it has
	for _, resource := range []levers.Resource{levers.OpenFiles, levers.Memory} {
		_, before, err := p.Use(resource)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if err := p.Limit(resource); err != nil {
				t.Fatal(err)
			}
		}
		if has, most, err := p.Use(resource); err != nil || has < most || most >= before {
			t.Errorf("%s: has %d of %d, %v", resource, has, most, err)
		}
		if err := p.Lift(); err != nil {
			t.Fatal(err)
		}
		if _, after, _ := p.Use(resource); after != before {
			t.Errorf("%s: the limit is %d, and was %d", resource, after, before)
		}
	}
	if err := p.Limit("cpu"); err != nil {
		t.Log(err) // not everyone may make control groups
	} else if dir := p.restraints.control.dir; !exists(dir) {
		t.Errorf("there is no %s", dir)
	} else {
		defer func() {
			if exists(dir) {
				t.Errorf("%s is left", dir)
			}
		}()
	}
	if err := p.Kill(bounded(t)); err != nil {
		t.Fatal(err)
	}
	if err := p.Lift(); err != nil {
		t.Error(err)
	}
	if err := p.Limit("files"); err == nil {
		t.Error("limited a process that has ended")
	}
}
