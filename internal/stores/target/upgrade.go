package target

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// equipment is what a member has of the build that it runs.
type equipment struct {
	*Store
	place         int               // of the build
	settings      map[string]string // those that the build has
	path          string            // of the program on the member's machine
	ready, leader Probe
	placement     *compose.Placement // nil = it isn't a service of a Compose file
}

// upgrades is the cluster.Releases lever.
type upgrades struct{ *system }

// Names implements cluster.Releases.
func (u upgrades) Names() (names []string) {
	for _, b := range u.Builds {
		names = append(names, b.Name)
	}
	return names
}

// Current implements cluster.Releases.
func (u upgrades) Current(id history.NodeID) int { return u.probes[id].build().place }

// Use implements cluster.Releases. The member keeps its data directory and its addresses, and gets everything else from the other build.
func (u upgrades) Use(id history.NodeID, place int) error {
	p := u.probes[id]
	if p == nil || place < 0 || place >= len(u.Builds) {
		return fmt.Errorf("%s: no such member or build", id)
	}
	defer p.lock()()
	if state := p.member.State(); state == "running" || state == "paused" {
		return fmt.Errorf("%s is %s, so its build can't be replaced", id, state)
	}
	if old := p.build(); old.place != place && old.placement != nil { // Docker also makes a new container for a new image
		old.placement.NoteEnd()
		if err := container.RemoveStates(p.member.Dir); err != nil {
			return err
		}
	}
	u.equip(p, place)
	args, err := u.configure(u.lifetime, p, p.configuredFor, keepingData)
	if err != nil {
		return err
	}
	p.member.SetArgs(args.withData(p.rejoins.Load() > 0))
	return nil
}

// Running implements cluster.Releases. The command of another build may end up running the same program, as a wrapper does that looks in
// PATH. That is no upgrade, so it compares what the member's processes execute where the machine shows that.
func (u upgrades) Running(_ context.Context, id history.NodeID) (string, error) {
	p := u.probes[id]
	if p == nil {
		return "", fmt.Errorf("%s: no such member", id)
	}
	started, err := p.member.RunningBuild()
	if err != nil {
		return "", err
	}
	now := p.notePrograms()
	for place, b := range u.Builds {
		seen, _ := p.programs.Load(place)
		if now != "" && seen == now && !b.Store.isSameBuild(u.Builds[started.Place].Store) {
			return "", fmt.Errorf("%s runs the same program with the builds %s and %s, with the same arguments, environment, and files", id, b.Name, started.Name)
		}
	}
	return started.Name, nil
}

// AllowDowngrade implements cluster.Releases. A target file describes no request for it.
func (upgrades) AllowDowngrade(context.Context, history.NodeID, int) error { return nil }

// isSameBuild reports whether two stores come from the same files, as when a gate has its base on both sides.
func (s *Store) isSameBuild(other *Store) bool {
	sameCompose := s.Compose == nil || slices.Equal(s.Compose.Files, other.Compose.Files)
	return s.Folder == other.Folder && bytes.Equal(s.Source, other.Source) && sameCompose
}

// notePrograms records what the member executes with its build, and returns that; "" = it isn't known.
func (p *prober) notePrograms() string {
	started, err := p.member.RunningBuild()
	programs := p.member.Programs()
	if err != nil || programs == "" {
		return ""
	}
	programs += fmt.Sprint(p.files.Load())
	p.programs.Store(started.Place, programs)
	return programs
}

// equip chooses the build of a member's next start.
func (r *system) equip(p *prober, place int) {
	p.equipped.Store(p.builds[place])
	p.member.SetPath(p.builds[place].path)
	if len(r.Builds) > 0 {
		p.member.UseBuild(members.Build{Place: place, Name: r.Builds[place].Name})
	}
}

// checkBuilds returns what keeps a build from being started, before any is.
func (s *Store) checkBuilds() error {
	for _, b := range s.EachBuild() {
		if err := secrets.Values(b.Secrets).Check(); err != nil {
			return members.Environment("launch "+s.Name, err)
		}
		if s.Compose == nil {
			continue
		}
		if err := s.Compose.CheckSameVolumes(b.Compose); err != nil {
			return fmt.Errorf("launch %s: %w", s.Name, err)
		}
	}
	return nil
}

// describerOf returns the build whose description of a call is used for a member. That is its own build, unless only the first one has the
// call, or the call goes through the run's client.
func (r *system) describerOf(id history.NodeID, call string) *Store {
	b := r.probes[id].build()
	if b.place == 0 || b.call(call) == nil || r.usesRunClient(b.Store) {
		return r.Store
	}
	return b.Store
}

// usesRunClient reports whether the requests of a build need the run's built-in client, for its gRPC library or its credentials.
func (r *system) usesRunClient(b *Store) bool {
	return b.requests().Is(described.GRPC) || b.Described != nil && r.spec.Program != nil && b.Described.CapturesSecrets()
}
