package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/etcd/releases"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// splitFolders separates the arguments that are further folders of --from, as in `--from copies/*`, from the others.
func (o *overrides) splitFolders(args []string) (folders, rest []string) {
	for _, arg := range args {
		if info, err := os.Stat(arg); len(o.from) > 0 && err == nil && info.IsDir() {
			folders = append(folders, arg)
		} else {
			rest = append(rest, arg)
		}
	}
	return folders, rest
}

// followData adapts a scenario to the data that it starts from: its number of members, and its releases. own is its target before flags were
// applied.
func (o *overrides) followData(s *scenarios.Scenario, own scenarios.Target) error {
	if len(o.from) > 0 {
		s.Target.From = o.from
	}
	if len(s.Target.From) == 0 || s.Target.Name != etcd.Driver.Name {
		return nil
	}
	source, err := etcd.ExamineSource(s.Target.From)
	if err != nil {
		return environment(err)
	}
	s.Target.From = slices.Clone(s.Target.From)
	for i, path := range s.Target.From { // so that the stored scenario works anywhere
		s.Target.From[i] = absolute(path)
	}
	if n := source.Folders(); n > 0 && s.Target.Nodes == own.Nodes {
		s.Target.Nodes = n
	}
	t := &s.Target
	if len(t.Upgrades) == 0 || t.Etcd == "" {
		return nil
	}
	if len(o.from) > 0 && source.Folders() > 0 && t.SnapshotCount == own.SnapshotCount && t.SnapshotCount > 0 {
		t.SnapshotCount = 0
		o.late = append(o.late, "left out, because an early snapshot can hide what makes your upgrade fail: target.snapshot-count")
	}
	if err := source.ReadVersion(); err != nil {
		return environment(err)
	}
	made := scenarios.Minor(source.Version)
	if i := slices.IndexFunc(t.Upgrades, func(r string) bool { return scenarios.Minor(r) >= made }); i >= 0 && t.Etcd == own.Etcd && scenarios.Minor(t.Etcd) < made {
		t.Etcd = t.Upgrades[i]
		o.late = append(o.late, fmt.Sprintf("the data is from etcd %s, so members start with %s; --etcd chooses the release that you run", source.Version, t.Etcd))
	}
	t.Upgrades = slices.DeleteFunc(slices.Clone(t.Upgrades), func(release string) bool { return !newer(release, t.Etcd) })
	if len(t.Upgrades) == 0 {
		return usagef("scenario %s has no release after %s to upgrade to; name one with --upgrades", s.Name, t.Etcd)
	}
	return nil
}

// newer reports whether a release is newer than another. One that is invalid counts as newer, so that its error is reported later.
func newer(release, than string) bool {
	a, errA := releases.Parse(release)
	b, errB := releases.Parse(than)
	return errA != nil || errB != nil || releases.Compare(a, b) > 0
}

// spareData refuses to store runs in the user's data, and to keep copies of it without permission.
func (r *running) spareData(s *scenarios.Scenario) error {
	if len(s.Target.From) == 0 {
		return nil
	}
	if r.keep.value == string(harness.KeepAlways) && !s.Target.Reveal {
		return usagef("--keep always would keep copies of your data in the run's directory; allow that with --reveal")
	}
	return outsideData(s, *r.root)
}

// outsideData returns an error if the folder for runs is in a data folder that the scenario starts from.
func outsideData(s *scenarios.Scenario, root string) error {
	if err := etcd.Outside(s.Target.From, root); err != nil {
		return usage(err)
	}
	return nil
}

// removePrivate removes the copies of the user's data that a killed run left in its folder.
func removePrivate(path string, things []store.Thing) (removed []string, err error) {
	for _, t := range things {
		if t.Kind != cluster.PrivateFiles || !filepath.IsLocal(t.What) {
			continue
		}
		root, err := os.OpenRoot(path)
		if err != nil {
			return removed, err
		}
		defer root.Close()
		names, _ := fs.Glob(root.FS(), t.What) // a wrong pattern matches nothing
		for _, name := range names {
			if err := root.RemoveAll(name); err != nil {
				return removed, err
			}
			removed = append(removed, "removed a copy of your data: "+filepath.Join(path, name))
		}
	}
	return removed, nil
}
