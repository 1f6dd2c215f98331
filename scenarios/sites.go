package scenarios

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Site is a place with members, clients, or both, such as a data center.
type Site struct {
	Name    string
	Members []string
	Clients bool
	// RTT has the times of a round trip to other sites, by their names. One site of each pair has it. The site's own name stands for the
	// time within it.
	RTT map[string]units.Span
}

// sites is the list of sites.
func sites(to *[]Site) rows[Site] {
	return rows[Site]{to, Site{}, "list of sites", "{ name: west, members: [n3], rtt: { east: 35ms..55ms } }", func(s *Site) object {
		return object{
			{"name", "name of the site; faults can target it as site=NAME", text{&s.Name}},
			{"members", "members in the site, such as [n1, n2]", optional{wordList{&s.Members, "member", nil}, len(s.Members) > 0}},
			{"clients", "the site has clients; each member gets its load from the nearest such site. Default: clients are next to each member", optional{boolean{&s.Clients}, s.Clients}},
			{"rtt", "round-trip times to other sites, as ping shows them, such as { east: 40ms } or { east: 35ms..55ms }", spans(&s.RTT)},
		}
	}, []string{"name"}}
}

// spans maps words to ranges of durations.
func spans(to *map[string]units.Span) value {
	return quantities[units.Span]{to, span, "durations by site"}
}

var siteName = regexp.MustCompile(`^[\w.-]{1,40}$`)

const (
	longestRTT = time.Minute
	mostSites  = 16
)

// siteComplaints returns what is wrong with the sites.
func (s *Scenario) siteComplaints() (all []complaint) {
	say := func(format string, args ...any) { all = append(all, complaint{"sites", fmt.Sprintf(format, args...)}) }
	switch {
	case len(s.Sites) == 0:
		return nil
	case len(s.Sites) > mostSites:
		say("%d sites are too many: at most %d", len(s.Sites), mostSites)
		return all
	case s.Target.Direct:
		say("latencies need the proxies that target.direct turns off")
	case s.Target.Fronted():
		say("can't be combined with target.front: proxies can't be assigned to a site")
	}
	names := s.siteNames()
	for i, site := range s.Sites {
		switch {
		case !siteName.MatchString(site.Name):
			say("%q is not a name: expected up to 40 letters, digits, and -_.", site.Name)
			return all
		case slices.Contains(names[:i], site.Name):
			say("two sites have the name %s", site.Name)
			return all
		case len(site.Members) == 0 && !site.Clients:
			say("%s is empty: give it members, or clients: true", site.Name)
		}
		for _, other := range slices.Sorted(maps.Keys(site.RTT)) {
			if !slices.Contains(names, other) {
				say("%s has an rtt to the unknown site %q%s; allowed: %s", site.Name, other, spelling.Meant(other, names), strings.Join(names, ", "))
			} else if rtt := site.RTT[other]; rtt.Min < 0 || rtt.Max > longestRTT {
				say("the rtt between %s and %s is %s; allowed: 0 to %s", site.Name, other, rtt, units.FormatDuration(longestRTT))
			}
		}
		for _, earlier := range s.Sites[:i] {
			there, given := site.RTT[earlier.Name]
			switch back, givenBack := earlier.RTT[site.Name]; {
			case !given && !givenBack:
				say("the rtt between %s and %s is missing: give %[2]s an rtt, such as { %[1]s: 40ms }", earlier.Name, site.Name)
			case given && givenBack && there != back:
				say("the rtt between %s and %s is both %s and %s; give it once", earlier.Name, site.Name, back, there)
			}
		}
	}
	s.checkPlaces(say)
	return all
}

// checkPlaces says which members aren't in exactly one site.
func (s *Scenario) checkPlaces(say func(format string, args ...any)) {
	members, place := s.memberNames(), map[string]string{}
	for _, site := range s.Sites {
		for _, m := range site.Members {
			switch {
			case !slices.Contains(members, m):
				say("%s has the unknown member %q; with target.nodes: %d, the members are %s", site.Name, m, s.Target.Nodes, strings.Join(members, ", "))
			case place[m] != "":
				say("%s is in both %s and %s", m, place[m], site.Name)
			}
			place[m] = site.Name
		}
	}
	if left := slices.DeleteFunc(members, func(m string) bool { return place[m] != "" }); len(left) > 0 {
		say("every member needs a site, but no site lists %s", strings.Join(left, ", "))
	}
}

func (s *Scenario) memberNames() (names []string) {
	for i := range min(s.Target.Nodes, 9) {
		names = append(names, fmt.Sprint("n", i+1))
	}
	return names
}

func (s *Scenario) siteNames() (names []string) {
	for _, site := range s.Sites {
		names = append(names, site.Name)
	}
	return names
}

// whyNotAtSite returns why a step can't hit the site that it names, or "".
func (s *Scenario) whyNotAtSite(step Step) string {
	name, ok := strings.CutPrefix(step.Target, "site=")
	names := s.siteNames()
	switch at := slices.Index(names, name); {
	case !ok:
		return ""
	case len(names) == 0:
		return "the scenario has no sites (docs/SCENARIOS.md#sites)"
	case at < 0:
		return fmt.Sprintf("unknown site %q%s; allowed: %s", name, spelling.Meant(name, names), strings.Join(names, ", "))
	case step.Do == "partition" && len(names) == 1:
		return "there is no other site from which it could be cut off"
	case len(s.Sites[at].Members) == 0 && (step.Do != "partition" || step.Shape != ""):
		return name + " has no members, so it can only be cut off, with a partition without a variant (shape)"
	}
	return ""
}
