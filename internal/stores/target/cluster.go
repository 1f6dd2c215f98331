package target

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

func (r *system) cluster() *cluster.Cluster {
	c := &cluster.Cluster{
		Driver:     r.Name,
		Endpoints:  map[history.NodeID]string{},
		Addresses:  r.owners,
		Leaderless: r.leaderless(),
		Reach:      r.reach,
		Status:     r.status,
		Collect:    r.collect,
		Close:      r.close,

		ElectionTimeout: cmp.Or(r.spec.Election, r.Election),
		RecoveryTimeout: r.Recovery,
		Settings:        r.drawn(),
	}
	for _, p := range r.addresses.all {
		c.Nodes = append(c.Nodes, p.id)
		c.Endpoints[p.id] = p.endpoint
	}
	c.Bypass = func(id history.NodeID) (string, error) { return r.bypass(id, r.addresses.placeOf(id).near) }
	if r.Compose != nil {
		c.Version = r.Compose.Version()
	}
	if !r.spec.Net {
		c.Unlinked = r.unlinked()
	}
	r.group.AddLevers(c)
	c.Process = processes{c.Process, r}
	if len(r.Builds) > 0 {
		c.Releases = upgrades{r}
	}
	if r.Described.Is(described.Maelstrom) {
		loseInPartitions(c)
	}
	r.group.AddPost(c, nil)
	r.addOperator(c)
	return c
}

// reach opens links to all members for one client program. The client's own member comes first, and the others are for clients that
// must ask the leader.
func (r *system) reach(id history.NodeID) (cluster.Way, error) {
	way := cluster.Way{Members: map[history.NodeID]string{}, Addresses: r.owners}
	if r.group.Processes[id] == nil {
		return way, fmt.Errorf("reach %s: no such member", id)
	}
	if r.spec.Direct {
		for _, p := range r.addresses.all {
			way.Members[p.id] = p.near
		}
		way.Endpoint = way.Members[id]
		return way, nil
	}
	var linked []history.NodeID
	var counts []*links.Tally
	for _, p := range r.addresses.all {
		if p.id != id && r.spec.Program != nil && r.spec.Program.EndpointOnly {
			continue
		}
		endpoint, count, err := r.group.ClientLinks().Tap(history.Clients, p.id, "tcp", p.near)
		if err != nil {
			return way, err
		}
		way.Members[p.id] = endpoint
		linked, counts = append(linked, p.id), append(counts, count)
	}
	way.Endpoint = way.Members[id]
	way.Traffic = func() (sent, heard int64) {
		for _, count := range counts {
			s, h := count.Traffic()
			sent, heard = sent+s, heard+h
		}
		return sent, heard
	}
	way.Contacts = func() []cluster.Contact {
		all := make([]cluster.Contact, len(counts))
		for i, count := range counts {
			all[i].Node, all[i].Last = linked[i], count.Last()
			all[i].Sent, all[i].Heard = count.Traffic()
			all[i].Redirected = count.Redirected()
		}
		return all
	}
	way.Refused = func() (refused, open int64) {
		for _, count := range counts {
			r, o := count.Refused()
			refused, open = refused+r, open+o
		}
		return refused, open
	}
	return way, nil
}

// collect returns what is known of the members' processes, and the crashes in their logs. Their data files can't be read.
func (r *system) collect(ctx context.Context) (all []history.Evidence, err error) {
	for _, p := range r.addresses.all {
		m, e := r.group.Processes[p.id], history.Evidence{Node: p.id}
		m.Record(r.epoch, &e)
		if s := r.probes[p.id].build().service(p.id); s != nil {
			explainExits(s, &e)
			r.probes[p.id].build().placement.Record(&e)
			e.Outside, e.Question = r.redactor.Redact(e.Outside), r.redactor.Redact(e.Question) // they name files
		} else if r.spec.Disks && r.group.FilesInPlace() {
			e.Outside = r.elsewhere(m)
		}
		e.Assertions = r.probes[p.id].assertions.all(ctx)
		if r.abandoned != nil && len(all) == 0 {
			why, _, _ := strings.Cut(r.abandoned.Error(), "\n")
			e.Notes = append(e.Notes, "the cluster didn't form while faults were injected, so all members were restarted without their data: "+why)
		}
		epoch, err := m.Machine.Time(ctx, r.epoch)
		if err == nil {
			m.Tail(1) // brings the log of a running member up to date
			err = m.Machine.Fetch(ctx, filepath.Join(m.Name, m.Log))
		}
		if err != nil {
			e.Notes = append(e.Notes, fmt.Sprintf("log: %v", err))
			e.LogIncomplete = true
		} else {
			noteSnapshot := func(at time.Duration, line string) {
				if members.GotSnapshot(line) {
					e.InstalledAt = append(e.InstalledAt, at)
				}
			}
			m.ReadLog(members.Reading{Name: m.Log, Epoch: r.epoch, Skew: epoch.Sub(r.epoch), Ignore: isFatal, Each: noteSnapshot}, &e)
		}
		all = append(all, e)
	}
	return all, nil
}

// elsewhere says what shows that a member's files aren't on the disk that faults can break, or returns "".
func (r *system) elsewhere(m *members.Member) string {
	if stray := r.probes[m.ID()].build().stray(m.Dir); stray != "" || r.wroteData(m.Dir) {
		return stray
	}
	return "{data} is empty"
}

// isFatal reports whether a line is a fatal message and not a panic. Some stores log one whenever they are asked to stop. If a member
// exits unexpectedly, the record of that exit has the message.
func isFatal(c history.LogLine) bool { return c.Class == lastwords.Fatal }
