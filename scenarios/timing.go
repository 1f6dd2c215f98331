package scenarios

import (
	"regexp"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Timing says how a simulation disturbs timing. The zero value leaves that to the seed.
type Timing struct {
	Disturbances
	Branch Branch
	Crash  Crash
	Holds  []Hold // they end at a branch
	Trace  bool   // the run records its pauses, its file operations, and what killed members were doing
}

// Disturbances are pauses, late messages, and slow syncs.
type Disturbances struct {
	Calm  bool // the seed adds none of its own
	Races bool // goroutines pause in search of data races
	Slow  []SlowPlace
	Late  time.Duration // how late every other message is on average; 0 = the seed chooses
	Sync  time.Duration // how long a sync takes on average; 0 = the seed chooses
}

// SlowPlace is a call in the store's code that takes a lock, sends on a channel, or selects. Goroutines pause just before it.
type SlowPlace struct {
	Function string // with the import path of its package
	File     string // only for readers
	Line     int    // 0 = all such calls in the function
	Caller   string // a function that calls Function; "" = any
	Pause    time.Duration
}

// Access is a place in the store's code that reads or writes memory.
type Access struct {
	Function string `json:"function"` // with the import path of its package
	Line     int    `json:"line"`
	Skip     int    `json:"skip,omitempty"` // how many accesses of the line come before it
}

// Hold has goroutines wait just before an access, so that the other side of a data race has time to come.
type Hold struct {
	Access
	Member      string        // "" = all
	From, Until time.Duration // when a goroutine must get there, after the start of the simulation; an Until of 0 = at any later time
	Pause       time.Duration
}

// Branch has a run go on with other choices from a moment on.
type Branch struct {
	At   time.Duration // after the start of the simulation; 0 = the run doesn't branch
	Seed uint64
	Disturbances
}

// Crash changes how one of the run's faults kills one process.
type Crash struct {
	Member  string // "" = no crash is changed
	Process int    // among those of the member, from 1
	// At is when the process dies, after the start of the simulation; 0 = when the fault strikes. An earlier kill waits until then. For a later
	// one, the process stands still from then on.
	At time.Duration
	// Synced is a file or directory whose changes survive if the power fails, as the process names it; AllFiles = all of them.
	Synced string
}

// AllFiles is a value of Crash.Synced.
const AllFiles = "*"

// AllMembers is the Crash.Member of a power loss that spares the same files of every member.
const AllMembers = "all"

// Asked reports whether the timing is anything but the zero value.
func (t *Timing) Asked() bool { return t.any() || t.Branch.At > 0 || t.Crash.Member != "" || t.Trace }

// any reports whether anything isn't left to the seed.
func (d *Disturbances) any() bool { return d.Calm || d.addsDelays() }

// AddsDelays reports whether any part of the run has other delays than those that the seed chooses.
func (t *Timing) AddsDelays() bool { return t.addsDelays() || t.Branch.addsDelays() || t.Crash.At > 0 }

func (d *Disturbances) addsDelays() bool {
	return d.Races || len(d.Slow) > 0 || d.Late > 0 || d.Sync > 0
}

// Limits of disturbances.
const (
	mostSlowPlaces     = 8
	mostHolds          = 32
	LongestSyncedPath  = 255
	longestDisturbance = time.Minute
)

func timingTable(t *Timing) object {
	b, c := &t.Branch, &t.Crash
	return append(disturbancesTable(&t.Disturbances),
		field{"hold", "with `races`, memory accesses before which goroutines wait for the other side of a data race; by default, such a run only has the `crashes` check", holdRows(&t.Holds)},
		field{"trace", "write trace.json, which lists the run's pauses, its file operations, and what killed members were doing; the run stays the same", optional{boolean{&t.Trace}, t.Trace}},
		field{"branch", "repeat the run exactly up to a moment, and continue from there with different random choices", append(object{
			{"at", "that moment, counted from the start of the simulation, which is before the start of the load", optional{duration(&b.At), b.At > 0}},
			{"seed", "seed for the choices from then on; requests and faults stay as planned", optional{seed(&b.Seed), b.Seed > 0}},
		}, disturbancesTable(&b.Disturbances)...)},
		field{"crash", "change how a fault kills one process; the run stays the same until then", object{
			{"member", "the member, such as n2; with only `synced`, it can also be `all`", optional{text{&c.Member}, c.Member != ""}},
			{"process", "which of its processes, counted from 1", optional{integer(&c.Process), c.Process > 0}},
			{"at", "when the process dies, counted from the start of the simulation; default: when the fault is injected", optional{duration(&c.At), c.At > 0}},
			{"synced", "a file or directory whose changes survive a power loss, as the process names it; `*` = all", optional{text{&c.Synced}, c.Synced != ""}},
		}},
	)
}

func disturbancesTable(d *Disturbances) object {
	example := "{ function: main.(*store).put, line: 214, pause: 3ms }"
	return object{
		{"calm", "inject no pauses, message delays, or slow fsyncs, except those listed here", optional{boolean{&d.Calm}, d.Calm}},
		{"races", "look for data races, by pausing goroutines just before they access memory that others use", optional{boolean{&d.Races}, d.Races}},
		{"slow", "call sites in the store's code at which goroutines pause", rows[SlowPlace]{&d.Slow, SlowPlace{}, "list of places", example, func(p *SlowPlace) object {
			return object{
				{"function", "the function, with the import path of its package", text{&p.Function}},
				{"file", "the function's source file, for information only", text{&p.File}},
				{"line", "the line that takes a lock, sends on a channel, or selects; if it has no such call, all such calls in the function are slow", optional{integer(&p.Line), p.Line > 0}},
				{"caller", "only pause when called from this function", text{&p.Caller}},
				{"pause", "average length of a pause", duration(&p.Pause)},
			}
		}, []string{"function", "pause"}}},
		{"late", "average delay of every other message; default: derived from the seed", optional{duration(&d.Late), d.Late > 0}},
		{"sync", "average fsync duration; default: derived from the seed", optional{duration(&d.Sync), d.Sync > 0}},
	}
}

func holdRows(all *[]Hold) rows[Hold] {
	return rows[Hold]{all, Hold{}, "list of accesses", "{ function: main.(*store).size, line: 90, pause: 1s }", func(h *Hold) object {
		return object{
			{"function", "the function, with the import path of its package", text{&h.Function}},
			{"line", "the line with the access", integer(&h.Line)},
			{"skip", "number of earlier accesses on the same line", optional{integer(&h.Skip), h.Skip > 0}},
			{"member", "the member, such as n2; default: all", optional{text{&h.Member}, h.Member != ""}},
			{"from", "only hold goroutines from this moment on, counted from the start of the simulation", optional{duration(&h.From), h.From > 0}},
			{"until", "only hold goroutines that reach the access before this time", optional{duration(&h.Until), h.Until > 0}},
			{"pause", "how long each goroutine waits", duration(&h.Pause)},
		}
	}, []string{"function", "line", "pause"}}
}

var memberName = regexp.MustCompile(`^n[1-9]$`)

// check says what is wrong with the timing.
func (t *Timing) check(say func(path, format string, args ...any)) {
	t.Disturbances.check("timing", say)
	t.Branch.check("timing.branch", say)
	t.checkHolds(say)
	if b := t.Branch; b.At == 0 && (b.Seed > 0 || b.any()) {
		say("timing.branch", "needs a time above 0, such as `at: 3.2s`")
	}
	switch c := t.Crash; {
	case c == Crash{}:
	case c.Member == AllMembers && c.At > 0:
		say("timing.crash.at", "can only move the crash of one member, such as `member: n2`")
	case !memberName.MatchString(c.Member) && c.Member != AllMembers || c.Process < 1:
		say("timing.crash", "needs a member and the number of its process, such as `member: n2, process: 1`")
	case c.At == 0 && c.Synced == "":
		say("timing.crash", "changes nothing without `at` or `synced`")
	case len(c.Synced) > LongestSyncedPath:
		say("timing.crash.synced", "has %d bytes, and at most %d are allowed", len(c.Synced), LongestSyncedPath)
	}
}

func (t *Timing) checkHolds(say func(path, format string, args ...any)) {
	const path = "timing.hold"
	if len(t.Holds) > 0 && !t.Races {
		say(path, "only works with `races: true`")
	}
	if len(t.Holds) > mostHolds {
		say(path, "has %d accesses, and at most %d are allowed", len(t.Holds), mostHolds)
	}
	for _, h := range t.Holds {
		checkPause(path, h.Function, h.Pause, say)
		if h.Member != "" && !memberName.MatchString(h.Member) {
			say(path, "%q is not a member name, such as n2", h.Member)
		}
		if h.Until > 0 && h.Until <= h.From {
			say(path, "`until` is %s in %q; it must be after `from`, which is %s", units.FormatDuration(h.Until), h.Function, units.FormatDuration(h.From))
		}
	}
}

func checkPause(path, function string, pause time.Duration, say func(path, format string, args ...any)) {
	if pause <= 0 || pause > longestDisturbance {
		say(path, "the pause in %q is %s; it must be above 0, and at most %s", function, units.FormatDuration(pause), units.FormatDuration(longestDisturbance))
	}
}

func (d *Disturbances) check(path string, say func(path, format string, args ...any)) {
	if len(d.Slow) > mostSlowPlaces {
		say(path+".slow", "has %d places, and at most %d are allowed", len(d.Slow), mostSlowPlaces)
	}
	longest := units.FormatDuration(longestDisturbance)
	for _, p := range d.Slow {
		checkPause(path+".slow", p.Function, p.Pause, say)
	}
	if d.Late > longestDisturbance {
		say(path+".late", "%s is too long: at most %s", units.FormatDuration(d.Late), longest)
	}
	if d.Sync > longestDisturbance {
		say(path+".sync", "%s is too long: at most %s", units.FormatDuration(d.Sync), longest)
	}
}
