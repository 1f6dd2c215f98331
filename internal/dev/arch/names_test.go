package arch

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// namesIn applies the rule to one file of the harness, beside small catalogs.
func namesIn(t *testing.T, text string) []string {
	t.Helper()
	sources, err := read(fstest.MapFS{
		"internal/stores/traits/x.go": {Data: []byte(`package traits; var drivers = map[string]Set{"etcd": {}, "memkv": {}}`)},
		"nemesis/x.go":                {Data: []byte(`package nemesis; var kill, loss = Fault{Name: "kill"}, Fault{Name: "power-loss"}; var _ = f.Name == "kill"`)},
		"workloads/x.go":              {Data: []byte(`package workloads; var Set, Mixed = Workload{Name: "set"}, combine("mixed")`)},
		"store/x.go":                  {Data: []byte(`package store; const Usual = "etcd"`)},
		"harness/x.go":                {Data: []byte("package harness\n" + text)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return names(sources)
}

func TestComparedNames(t *testing.T) {
	for text, kind := range map[string]string{
		`var _ = s.Target.Name == "etcd"`:                                        "store",
		`var _ = "memkv" != name`:                                                "store",
		`var _ = t.Name == etcd.Driver.Name`:                                     "store",
		`const usual = "etcd"; var _ = t.Name == usual`:                          "store",
		`var _ = t.Name == store.Usual`:                                          "store",
		`var _ = strings.HasPrefix(m.Target, "etcd")`:                            "store",
		`var _ = h.Faults[i].Name == "kill"`:                                     "fault",
		`var _ = name == "power-loss"`:                                           "fault",
		`func f() { switch step.Fault { case "other", "kill": } }`:               "fault",
		`var _ = slices.Contains([]string{"other", "kill"}, f.Name)`:             "fault",
		`var _ = slices.Contains(l.Workloads, "mixed")`:                          "workload",
		`var _ = strings.Contains(m.Workload, "set")`:                            "workload",
		`var _ = w.Prefix == workloads.Set.Prefix`:                               "workload",
		`func f() { out := []string{workloads.Set.Name}; slices.Index(out, x) }`: "workload",
	} {
		if found := namesIn(t, text); len(found) != 1 || !strings.HasPrefix(found[0], "harness/x.go:2: the name of a "+kind) {
			t.Errorf("%s: found %q, want one about a %s", text, found, kind)
		}
	}
}

func TestNamesThatAreNotCompared(t *testing.T) {
	for _, text := range []string{
		`var _ = nemesis.Step{Fault: "kill"}`,
		`func f() { l.Workloads = []string{workloads.Set.Name} }`,
		`var _ = f.Name == step.Fault`,
		`var _ = check.Name == "set"`,
		`var _ = order.Do == "kill"`,
		`var _ = file.API == "etcd"`,
	} {
		if found := namesIn(t, text); len(found) > 0 {
			t.Errorf("%s: found %q", text, found)
		}
	}
}

// The rule finds the real catalogs, and a file loses its exemption when it no longer needs one.
func TestExemptionsAreNeeded(t *testing.T) {
	sources := ownSources(t)
	sources = slices.DeleteFunc(sources, func(s *source) bool { return s.test })
	unneeded := slices.Collect(maps.Keys(mayCompareNames))
	for _, c := range catalogs {
		known := namesOf(c, sources)
		if len(known.all) == 0 {
			t.Errorf("%s declares no %s", c.owners[0], c.kind)
		}
		for _, s := range sources {
			if slices.Contains(unneeded, s.path) && len(known.comparisons(s)) > 0 {
				unneeded = slices.DeleteFunc(unneeded, func(path string) bool { return path == s.path })
			}
		}
	}
	if len(unneeded) > 0 {
		t.Errorf("these files compare no names: %v", unneeded)
	}
}
