package runner

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/internal/stores/etcdprofile"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Accepting returns the options with the findings that a scenario accepts. A stored run may have outlived its files of accepted findings.
// It then accepts nothing, and has a warning.
func Accepting(s *scenarios.Scenario, opts reports.Options) reports.Options {
	entries, err := accepted.LoadNamed(s.Accepted)
	if err != nil {
		opts.Warnings = append(opts.Warnings, fmt.Sprintf("no finding is accepted: %v", err))
	}
	if len(entries) == 0 {
		return opts
	}
	opts.Accepts = func(m *history.Meta, y *symptom.Symptom) (title string) {
		var p profile.Profile
		if m.HasTrait(traits.EtcdServer) {
			p = etcdprofile.Of(m.Version)
		}
		seen := accepted.Seen{Symptom: y, Store: m.Target, Version: m.Version, Described: m.HasTrait(traits.Described), Etcd: m.Etcd}
		seen.Settings, seen.FileSystem = settings.Setup(s, m.Settings, &p)
		if e := accepted.Find(entries, seen); e != nil {
			return e.Title
		}
		return ""
	}
	return opts
}
