package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// test is a test or a subtest.
type test struct{ pkg, name string }

// parent returns false for a top-level test. A subtest's own name may contain a slash, so the parent may be one that doesn't exist.
func (t test) parent() (test, bool) {
	slash := strings.LastIndexByte(t.name, '/')
	return test{t.pkg, t.name[:max(slash, 0)]}, slash >= 0
}

func (t test) String() string { return t.pkg + " " + t.name }

// result is how a test has ended.
type result struct {
	action   string // "pass", "fail", or "skip"; "" = it didn't end
	abridged bool
	seconds  float64
}

// isLeftOut reports whether the slow pass must run a test that had this result in the fast pass.
func (r result) isLeftOut() bool { return r.action == "skip" || r.abridged }

// pass has the results of one go test.
type pass map[test]result

// readPass reads the output of go test -json.
func readPass(path string) (pass, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	results := pass{}
	for events := json.NewDecoder(file); events.More(); {
		var event struct {
			Action, Package, Test, Key string
			Elapsed                    float64
		}
		if err := events.Decode(&event); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
		if event.Test == "" {
			continue
		}
		t := test{event.Package, event.Test}
		r := results[t]
		switch event.Action {
		case "attr":
			r.abridged = r.abridged || event.Key == tier.Abridged
		case "pass", "fail", "skip":
			r.action, r.seconds = event.Action, event.Elapsed
		}
		results[t] = r
	}
	return results, nil
}
