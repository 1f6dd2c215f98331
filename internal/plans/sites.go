package plans

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Geography is the sites of a valid scenario.
type Geography []scenarios.Site

// home returns the site of a member, or nil.
func (g Geography) home(node history.NodeID) *scenarios.Site {
	for i := range g {
		if slices.Contains(g[i].Members, string(node)) {
			return &g[i]
		}
	}
	return nil
}

// clientsOf returns the site from which a member gets its load: the nearest one with clients. If none has any, that is its own.
func (g Geography) clientsOf(node history.NodeID) *scenarios.Site {
	home := g.home(node)
	if home == nil || home.Clients {
		return home
	}
	nearest := home
	for i := range g {
		if there := rtt(home, &g[i]); g[i].Clients && (nearest == home || there.Min+there.Max < rtt(home, nearest).Min+rtt(home, nearest).Max) {
			nearest = &g[i]
		}
	}
	return nearest
}

func rtt(a, b *scenarios.Site) units.Span {
	if a == nil || b == nil {
		return units.Span{}
	}
	return cmp.Or(a.RTT[b.Name], b.RTT[a.Name])
}

// Delay returns the delay and jitter of one direction of a link: half of a round trip's.
func (g Geography) Delay(from, to history.NodeID) (delay, jitter time.Duration) {
	a, b := g.home(from), g.home(to)
	switch history.Clients {
	case from:
		a = g.clientsOf(to)
	case to:
		b = g.clientsOf(from)
	}
	trip := rtt(a, b)
	return (trip.Min + trip.Max) / 4, (trip.Max - trip.Min) / 4
}

// Describe returns a phrase for each site, and for each round trip.
func (g Geography) Describe() (phrases []string) {
	for _, site := range g {
		phrase := site.Name
		if len(site.Members) > 0 {
			phrase += " (" + strings.Join(site.Members, ", ") + ")"
		}
		if site.Clients {
			phrase += " with clients"
		}
		phrases = append(phrases, phrase)
	}
	for i := range g {
		for j := i; j < len(g); j++ {
			if trip := rtt(&g[i], &g[j]); trip.Max > 0 {
				phrases = append(phrases, fmt.Sprintf("round trip %s to %s: %s", g[i].Name, g[j].Name, trip))
			}
		}
	}
	return phrases
}

// steps returns a step with the members of its site as the target. A partition without a shape cuts the site off. That may take two steps,
// because members also lose their clients if those are on the other side.
func (g Geography) steps(step nemesis.Step) (steps nemesis.Schedule) {
	at := slices.IndexFunc(g, func(s scenarios.Site) bool { return string(step.Target) == "site="+s.Name })
	if at < 0 {
		return nemesis.Schedule{step}
	}
	site := &g[at]
	step.Target = nemesis.Target(strings.Join(site.Members, ","))
	onlyIsolates := step.Does(history.Isolates) && !step.Does(history.Kills, history.Freezes)
	if !onlyIsolates || step.Shape != "" {
		return nemesis.Schedule{step}
	}
	var hidden []string
	others := 0
	for i := range g {
		for _, member := range g[i].Members {
			if (i == at) != (g.clientsOf(history.NodeID(member)) == site) {
				hidden = append(hidden, member)
			}
			if i != at {
				others++
			}
		}
	}
	step.Shape = "majority-minority"
	if len(site.Members) > 0 && others > 0 {
		steps = append(steps, step)
	}
	step.Fault, step.Target, step.Shape = "clients", nemesis.Target(strings.Join(hidden, ",")), "both"
	if len(hidden) > 0 {
		steps = append(steps, step)
	}
	return steps
}
