package scenarios

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// requests is the list of requests that replaces the workloads.
func requests(to *[]string) value {
	return vetted{textList{to}, func(line string) error {
		_, err := history.ParseLine(line)
		return err
	}}
}

// maxListedClients limits the connections that a list of requests opens.
const maxListedClients = 1000

// requestComplaints checks a list of requests against the rest of its scenario.
func (s *Scenario) requestComplaints() (all []complaint) {
	if len(s.Load.Requests) == 0 {
		return nil
	}
	say := func(format string, args ...any) []complaint {
		return []complaint{{"load.requests", fmt.Sprintf(format, args...)}}
	}
	if field := s.unlistable(); field != "" {
		return say("can't be combined with %s: the list defines what is sent, and when", field)
	}
	lines, err := history.ParseLines(s.Load.Requests)
	if err != nil {
		return say("%v", err)
	}
	members, clients := s.memberNames(), map[history.Process]bool{}
	for i, l := range lines {
		switch clients[l.Client] = true; {
		case !slices.Contains(members, string(l.Node)):
			return say("request %d goes to the unknown member %q; the cluster has %v", i+1, l.Node, members)
		case l.At >= s.Load.Duration:
			return say("request %d is scheduled at %s, and the load lasts only %s (load.duration)", i+1, units.FormatDuration(l.At), units.FormatDuration(s.Load.Duration))
		case len(clients) > maxListedClients:
			return say("too many clients: at most %d", maxListedClients)
		}
	}
	return nil
}

// unlistable returns a field that is set and would change what a list of requests sends, or "".
func (s *Scenario) unlistable() string {
	switch l := &s.Load; {
	case len(l.Stages) > 0:
		return "load.stages"
	case len(l.Mixes) > 0:
		return "load.mixes"
	case l.Total > 0:
		return "load.total"
	case l.Keys != Keys{}:
		return "load.keys"
	case l.GiveUp > 0:
		return "load.give-up"
	case s.Faults.Overtime > 0:
		return "faults.overtime"
	}
	return ""
}
