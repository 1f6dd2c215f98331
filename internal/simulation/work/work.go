// Package work holds what the members of a simulated cluster did for each operation, in total and by call stack.
package work

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// The files of a run whose work was counted.
const (
	CountsFile  = "work.json"
	ProfileFile = "work.pprof"
)

// Kind is a kind of work. It is also a position in Kinds and in Values.
type Kind int

// The kinds of work.
const (
	Instructions Kind = iota
	Allocations
	Allocated
	Memory
	SystemCalls
	Syncs
	Written
	Messages
	Sent
	RoundTrips
	SyncWaits
	kinds
)

// Values has a number for each kind of work.
type Values [kinds]float64

// Description says what a kind of work is.
type Description struct {
	Kind        Kind
	Name, Title string // in claims, and in tables
	Doc         string
	Bytes       bool
	// Tolerance is the change that doesn't count as a regression, unless the user asks for more, or for less than 1 %. It is larger for the kinds that
	// depend on which operations happen to share a batch.
	Tolerance float64
}

// Kinds describes all kinds.
var Kinds = [kinds]Description{
	{Instructions, "instructions", "instructions", "machine instructions per operation, excluding the kernel and the garbage collector", false, .01},
	{Allocations, "allocations", "allocations", "objects allocated per operation", false, .01},
	{Allocated, "allocated", "bytes allocated", "bytes allocated per operation", true, .01},
	{Memory, "memory", "live memory", "heap in use at the end of the load, after a garbage collection", true, .03},
	{SystemCalls, "system_calls", "system calls", "system calls per operation, excluding Go's scheduler", false, .03},
	{Syncs, "syncs", "syncs", "fsyncs per operation", false, .03},
	{Written, "written", "bytes written", "bytes written to files per operation", true, .03},
	{Messages, "messages", "messages sent", "writes to sockets per operation, to members and to clients", false, .03},
	{Sent, "sent", "bytes sent", "bytes written to sockets per operation", true, .01},
	{RoundTrips, "round_trips", "round trips waited for", "round trips that an uncontended operation waits for, including the client's", false, .03},
	{SyncWaits, "sync_waits", "syncs waited for", "sequential fsyncs that an uncontended operation waits for", false, .03},
}

// Role says whose work a metric is. For waits, it says where the operation was sent.
type Role string

// The roles.
const (
	All      Role = ""         // all members together
	Leader   Role = "leader"   // the member that led for most of the load
	Follower Role = "follower" // the average of the others
)

// Roles are all of them.
var Roles = []Role{All, Leader, Follower}

// Metric is a kind of work of some members.
type Metric struct {
	Kind Kind
	Role Role
}

// Prefix begins the name of each metric.
const Prefix = "work."

// Name returns the metric's name in claims and files, such as "work.syncs" or "work.leader.syncs".
func (m Metric) Name() string {
	if m.Role == All {
		return Prefix + Kinds[m.Kind].Name
	}
	return Prefix + string(m.Role) + "." + Kinds[m.Kind].Name
}

// Metrics returns all metrics, with those of one kind next to each other.
func Metrics() (all []Metric) {
	for kind := range kinds {
		for _, role := range Roles {
			all = append(all, Metric{kind, role})
		}
	}
	return all
}

// Find finds a metric by its name.
func Find(name string) (Metric, bool) {
	all := Metrics()
	if i := slices.IndexFunc(all, func(m Metric) bool { return m.Name() == name }); i >= 0 {
		return all[i], true
	}
	return Metric{}, false
}

// Counts is the work of one run.
type Counts struct {
	Go string `json:"go"` // the release that built the server
	// Method identifies the simulated runtime and the way of counting. Other versions of Whitewater may count a little more or less.
	Method     string             `json:"method"`
	Operations int                `json:"operations"` // that the work is divided by
	Values     map[string]float64 `json:"values"`     // by the names of the metrics; those that weren't measured are missing
}

// Value returns a metric's value, and whether it was measured. c may be nil.
func (c *Counts) Value(m Metric) (float64, bool) {
	if c == nil {
		return 0, false
	}
	value, known := c.Values[m.Name()]
	return value, known && value >= 0
}

// Show writes an amount of work with at least three significant digits: "412,300", "2.05", or "48.2 kB".
func (k Kind) Show(amount float64) string {
	if amount < 0 {
		return "-" + k.Show(-amount)
	}
	unit := ""
	if Kinds[k].Bytes {
		units := []string{" B", " kB", " MB", " GB"}
		for ; amount >= 999.5 && len(units) > 1; units = units[1:] {
			amount /= 1000
		}
		unit = units[0]
	}
	if amount < 999.5 {
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(amount, 'g', 3, 64), 64) // it was just formatted
		return strconv.FormatFloat(math.Round(rounded*1e4)/1e4, 'f', -1, 64) + unit
	}
	digits := strconv.FormatFloat(amount, 'f', 0, 64)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits + unit
}

// ShortName returns a function's name without the directories of its package: "mvcc.(*store).Put".
func ShortName(function string) string {
	parts := strings.Split(function, "/")
	last := parts[len(parts)-1]
	if major, _, _ := strings.Cut(last, "."); len(parts) > 1 && len(major) > 1 && major[0] == 'v' && strings.Trim(major[1:], "0123456789") == "" {
		return parts[len(parts)-2] + last[len(major):]
	}
	return last
}
