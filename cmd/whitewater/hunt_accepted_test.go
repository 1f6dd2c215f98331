package main

import (
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestHuntsOnlyAcceptKnownBugsOfUnmodifiedReleases(t *testing.T) {
	for _, c := range []struct {
		target scenarios.Target
		files  []string
		want   bool
	}{
		{scenarios.Target{Name: "etcd"}, nil, true},
		{scenarios.Target{Name: "etcd", Etcd: "3.5.7"}, nil, true},
		{scenarios.Target{Name: "etcd"}, []string{"none"}, false},
		{scenarios.Target{Name: "etcd", Binary: "./fork"}, nil, false},
		{scenarios.Target{Name: "etcd", Binary: "./fork"}, []string{"known"}, true},
		{scenarios.Target{Name: "etcd.yaml"}, nil, false},
	} {
		entries, err := acceptedInHunt(&scenarios.Scenario{Target: c.target}, c.files)
		if err != nil || (len(entries) > 0) != c.want {
			t.Errorf("%s %s%s with %v: %d entries, %v", c.target.Name, c.target.Etcd, c.target.Binary, c.files, len(entries), err)
		}
	}
}
