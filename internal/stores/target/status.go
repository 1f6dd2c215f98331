package target

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// status asks a member directly, so it also works while links are cut.
func (r *system) status(ctx context.Context, id history.NodeID) history.Status {
	report, _ := r.explainedStatus(ctx, id)
	if report.Up {
		r.probes[id].member.NoteServing()
	}
	if report.Up && len(r.Builds) > 0 {
		if _, seen := r.probes[id].programs.Load(r.probes[id].build().place); !seen {
			r.probes[id].notePrograms()
		}
	}
	if report.Up && r.Compose != nil {
		r.probes[id].build().placement.NoteServing()
	}
	return report
}

// explainedStatus also returns why the member isn't up, or what is wrong with its answer.
func (r *system) explainedStatus(ctx context.Context, id history.NodeID) (report history.Status, err error) {
	defer func() { report.Node, report.At = id, r.spec.Since() }()
	p := r.probes[id]
	if p == nil {
		return report, errors.New("no such member")
	}
	p.assertions.look()
	report.State = r.group.State(id)
	said, err := p.status(ctx)
	defer func() { report.Unreadable, report.Problem = said.Unreadable, said.Problem }()
	if err != nil {
		p.leads.Store(false)
		r.claims.Silent(id, report.State)
		return report, err
	}
	p.listed.Store(&said.Members)
	report.Up, report.Term, report.Applied, report.Hash, report.Revision = true, said.Term, said.Applied, said.Hash, said.Revision
	report.Members = r.knownMembers(id, said.Members)
	if p.rejoins.Load() > 0 { // its terms begin again
		report.Member = uint64(r.addresses.serial(id))
	}
	if said.Leader != "" && r.probes[said.Leader] == nil {
		name := secrets.Values(r.Secrets).Redactor().Redact(string(said.Leader))
		said.Leader, err = "", fmt.Errorf("it reports the leader as %q; expected one of n1 to n%d", name, len(r.probes))
		noteUnreadable(&said, "leader", fmt.Sprintf("status.leader: %.200s", err))
	}
	report.Leader, report.Inferred = r.leaderKnownTo(ctx, p, said)
	return report, err
}

// knownMembers returns a member's list in a form that can be compared. Client programs may leave out the member itself, or name others that
// aren't ours.
func (r *system) knownMembers(speaker history.NodeID, listed []history.NodeID) (known []history.NodeID) {
	for _, p := range r.addresses.all {
		if slices.Contains(listed, p.id) || p.id == speaker && len(listed) > 0 {
			known = append(known, p.id)
		}
	}
	return known
}

// leaderKnownTo returns the leader that a member names. If members only say whether they lead, a follower's leader is inferred.
func (r *system) leaderKnownTo(ctx context.Context, p *prober, said cluster.Reply) (leader history.NodeID, inferred bool) {
	id := p.member.ID()
	if p.build().leader.zero() && !said.SaysLeader {
		p.leads.Store(len(r.probes) == 1)
		r.claims.LeaderOf(id, said.Term, false) // this withdraws an earlier claim
		leader = r.leader()
		return leader, leader != ""
	}
	leads := r.claimsLead(ctx, p, said)
	p.leads.Store(leads)
	if p.build().leader.zero() {
		r.saysLeader.Store(true)
		if said.Leader != "" && !leads {
			r.namesLeader.Store(true)
		}
		if r.namesLeader.Load() {
			return said.Leader, false
		}
	}
	return r.claims.LeaderOf(id, said.Term, leads), !leads
}

// leaderless reports whether members don't say which one leads. A single member always does.
func (r *system) leaderless() bool {
	return r.Leader.zero() && !r.saysLeader.Load() && len(r.addresses.all) > 1
}

// leader returns the only member that says that it leads, or "".
func (r *system) leader() (leader history.NodeID) {
	for _, p := range r.addresses.all {
		if r.probes[p.id].leads.Load() {
			if leader != "" {
				return ""
			}
			leader = p.id
		}
	}
	return leader
}

// checkLists returns an error if the last status of a member leaves out another one, and members can be removed. The fault would take the
// missing one for removed, and erase its data while it still votes. A follower may list nothing.
func (r *system) checkLists() error {
	for _, speaker := range r.addresses.all {
		p := r.probes[speaker.id]
		listed := *p.listed.Load()
		hasList := len(listed) > 1 || len(listed) == 1 && p.leads.Load()
		if !hasList || !slices.Contains(p.supports, cluster.AskRemove) {
			continue
		}
		for _, other := range r.addresses.all {
			if other.id != speaker.id && !slices.Contains(listed, other.id) {
				return fmt.Errorf("%s doesn't list %s as a member%s", speaker.id, other.id, r.explainList(p))
			}
		}
	}
	return nil
}

// explainList returns what the target file has made of a member's list, or "" if the list is from a client program.
func (r *system) explainList(p *prober) string {
	if r.call(cluster.AskStatus) == nil {
		return ""
	}
	return fmt.Sprintf(`: %s finds %.40q. Check that path, and that status.id says what the store calls its members, such as "{index}"`,
		r.requests().Place("status.members"), p.lastWords().List(r.requests().Report.Members))
}

// status is ownStatus for checks. A member that was removed counts as down, because what it still believes says nothing about the cluster.
func (p *prober) status(ctx context.Context) (cluster.Reply, error) {
	if p.removal.Load() != nil || p.stranded.Load() {
		return cluster.Reply{}, errors.New("it was removed")
	}
	return p.ownStatus(ctx)
}

// ownStatus returns what the member says about itself, which is nothing if the store has no status.
func (p *prober) ownStatus(ctx context.Context) (cluster.Reply, error) {
	switch state, unprepared := p.member.State(), p.unprepared.Load(); {
	case state != "running":
		return cluster.Reply{}, errors.New("its process is " + state)
	case unprepared != nil:
		return cluster.Reply{}, *unprepared
	case !slices.Contains(p.supports, cluster.AskStatus):
		return cluster.Reply{}, p.isReady(ctx)
	case !p.build().ready.zero():
		if err := p.ask(ctx, p.build().ready); err != nil {
			return cluster.Reply{}, err
		}
	}
	said, err := p.request(ctx, probeTimeout, cluster.Question{F: cluster.AskStatus})
	switch {
	case err != nil && ctx.Err() != nil:
		noteUnreadable(&said, "status", "the request timed out")
	case err != nil:
		noteUnreadable(&said, "status", fmt.Sprintf("%.200s", err))
	}
	return said, err
}
