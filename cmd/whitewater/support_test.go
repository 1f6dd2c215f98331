package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/places"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
)

const platformsPage = "../../docs/PLATFORMS.md"

// The manual's table of a machine's features has the rows of whitewater doctor.
func TestMachineTable(t *testing.T) {
	subjects := append(supportedSubjects(), fit.OfSimulation(fit.Traced{}), fit.OfSimulation(fit.Traced{Server: true}))
	subjects[len(subjects)-2].Name, subjects[len(subjects)-1].Name = "[simulations](SIMULATION.md)", "[traced servers](TRACING.md)"
	subjects = append(subjects, fit.OfCompose(&target.Store{Compose: new(compose.Project)})...)
	subjects[len(subjects)-1].Name = "[Compose files](guides/compose.md)"
	table := "| line of `doctor` | needed for | requirements |\n|---|---|---|\n"
	for _, feature := range probes.Features {
		lacks := func(r capability.Requirement) *capability.Lack {
			if slices.Contains(feature.Meets, r) {
				return &capability.Lack{}
			}
			return nil
		}
		table += fmt.Sprintf("| `%s` | %s | %s |\n", feature.Name, lacking(subjects, lacks), feature.Needs)
	}
	tier.UpToDate(t, platformsPage, "machine", table)
}

// The manual's table of stores and places has what they declare.
func TestProviderTable(t *testing.T) {
	dir := t.TempDir()
	ofFile := func(text string) capability.Declaration {
		store, err := newRunner().ReadStore(fileWith(t, dir, "target.yaml", text))
		must(err)
		return store.Profile("").Lacks
	}
	table := "| with | not possible |\n|---|---|\n"
	add := func(name string, lacks capability.Declaration) {
		table += fmt.Sprintf("| %s | %s |\n", name, lacking(supportedSubjects(), lacks))
	}
	add("a target file", ofFile(linkedServer+"client: client\n"))
	add("`api: etcd` in a target file", ofFile(linkedServer+"api: "+target.EtcdAPI+"\n"))
	add("`--target memkv`", memkv.Driver.Profile("").Lacks)
	add("`--simulate`", fit.InSimulatedTime)
	for _, place := range places.All {
		if place.Lacks != nil {
			add("`"+place.Name+"`", place.Lacks)
		}
	}
	tier.UpToDate(t, platformsPage, "providers", table)
}

// supportedSubjects returns all faults and options, with names in Markdown.
func supportedSubjects() (all []capability.Subject) {
	add := func(subject capability.Subject, name string) {
		subject.Name = name
		all = append(all, subject)
	}
	for _, f := range nemesis.All {
		add(fit.OfFault(&f, false), "`"+f.Name+"`")
	}
	add(fit.CPULimit, "`limit` with `cpu`")
	add(fit.PowerCutsCheck, "`--power-cuts`")
	add(fit.OwnNetworks, "`--net`")
	return all
}

// lacking lists the subjects that a provider rules out.
func lacking(subjects []capability.Subject, declared capability.Declaration) string {
	var names []string
	for _, gap := range capability.Match(subjects, capability.Fill(capability.Store, declared, subjects)) {
		names = append(names, gap.Subject)
	}
	return strings.Join(names, ", ")
}
