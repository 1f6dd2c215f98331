package target

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// describedStatus asks a member with the file's request, and returns what a client program would.
func (r *system) describedStatus(ctx context.Context, id history.NodeID) (said cluster.Reply, err error) {
	p, requests := r.probes[id], r.describerOf(id, described.Status).requests()
	report := &requests.Report
	life := p.rejoins.Load()
	answer, err := r.send(ctx, described.Status, id, id, "")
	if err != nil {
		return said, err
	}
	fields := answer.Fields
	if !report.NamesID() || !isNone(fields.Text(report.ID)) { // a member that is starting may not know its ID yet
		p.said.Store(&ownWords{fields, life})
	}
	read := statusReader{requests, fields, &said}
	said.Term, said.Applied = read.number("term", report.Term), read.number("applied", report.Applied)
	said.Revision, said.Hash = int64(read.number("rev", report.Revision)), read.text("hash", report.Hash)
	said.SaysLeader = report.Leader != "" || report.Leads != nil
	read.role()
	said.Joining = report.Votes != nil && !fields.Hold(report.Votes)
	switch named := fields.Text(report.Leader); {
	case fields.Hold(report.Leads):
		said.Leader = id
	case isNone(named) && r.memberCalled(named) == "": // with id: "{index}", 0 is the first member
	case report.ID == "":
		said.Leader = cmp.Or(r.memberCalled(named), history.NodeID(named)) // explainedStatus reports an unknown one
	default:
		said.Leader = r.memberCalled(named)
	}
	if report.Members != "" {
		said.Members = r.membersCalled(id, fields.List(report.Members))
	}
	return said, nil
}

// ownWords is an answer to the file's request for a status.
type ownWords struct {
	described.Fields
	life int64 // how often the member had joined again
}

// lastWords returns the newest status that a member has given since it last lost its data. It may have no fields.
func (p *prober) lastWords() described.Fields {
	if said := p.said.Load(); said != nil && said.life == p.rejoins.Load() {
		return said.Fields
	}
	return described.Fields{}
}

// fromStatus returns a field of a member's last status, so it also works for a member that is down.
func (r *system) fromStatus(ctx context.Context, id history.NodeID, path string) (string, error) {
	p := r.probes[id]
	if p.lastWords().Text(path) == "" {
		if _, err := p.ownStatus(ctx); err != nil {
			return "", fmt.Errorf("{%s%s} of %s: %w", statusPrefix, path, id, err)
		}
	}
	if text := p.lastWords().Text(path); text != "" {
		return text, nil
	}
	return "", fmt.Errorf("{%s%s}: the status of %s has no such field", statusPrefix, path, id)
}

// isNone reports whether a field says that there is no such member or number.
func isNone(text string) bool { return text == "" || text == "0" || text == "-1" }

// memberCalled returns the member that a status means by an ID, a name, an address, or a number, or "".
func (r *system) memberCalled(text string) history.NodeID {
	for i := range r.addresses.all {
		p := &r.addresses.all[i]
		report := &r.describerOf(p.id, described.Status).requests().Report
		own, _ := r.addresses.statusID(p) // Check has tried it
		if report.NamesID() {
			own = r.probes[p.id].lastWords().Text(report.ID)
		}
		if own != "" && text == own || text == string(p.id) && r.owners[text] == "" { // a Compose file may have its own n1
			return p.id
		}
	}
	if _, address, isURL := strings.Cut(text, "://"); isURL {
		text = strings.TrimSuffix(address, "/")
	}
	host, _, _ := strings.Cut(text, ":") // the members of a Compose file are also known by their hosts alone
	return cmp.Or(r.owners[text], r.owners[host])
}

// statusID returns the field status.id with the placeholders of a member. Without that field, it returns the member's number.
func (a *addresses) statusID(of *place) (string, error) {
	return expand(cmp.Or(a.store.requests().Report.ID, "{number}"), func(name string) (string, error) { return a.value(of, name) })
}

// membersCalled returns the members of a list, and the one that has sent it: some stores only list the others.
func (r *system) membersCalled(speaker history.NodeID, texts []string) []history.NodeID {
	all := []history.NodeID{speaker}
	for _, text := range texts {
		if id := r.memberCalled(text); id != "" {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}
