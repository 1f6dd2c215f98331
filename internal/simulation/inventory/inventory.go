// Package inventory follows what the members of a simulation hold, and finds what grows.
//
// Members list their goroutines, sockets, open files, files on disk, and memory before the load, several times during it, and once all
// clients are gone. Only what is still there in the end counts, so the requests in flight don't. Something has leaked if there is clearly
// more of it than any member had before the load, and if that was added at several different times. What is only started once, or fills a
// pool in one burst, therefore hasn't.
//
// A store's data grows, too. So files on disk only count if another member has none of that kind, and memory only counts beyond what the
// run's writes can explain.
package inventory

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// Taker returns what a member holds, or false if it doesn't answer. Its memory is only listed on request, because that collects garbage.
type Taker func(ctx context.Context, member string, memory bool) (Inventory, bool)

// Inventory is what one process held at one moment.
type Inventory struct {
	process int // among those of its member
	held    map[kind]*holding
	watched int64 // connections from which a goroutine awaits input
	// Timers has the longest timer that each function has set so far.
	Timers map[string]time.Duration
}

// What can leak, as findings name it.
const (
	Goroutines = "goroutines"
	sockets    = "sockets"
	OpenFiles  = "open-files"
	Files      = "files"
	Memory     = "memory"
)

// kind tells things apart by the function that they belong to, or by the pattern of their path.
type kind struct{ what, name string }

type holding struct {
	items map[string]int64 // the amounts, by identities that stay the same from one inventory to the next
	stack []string         // the one with the largest amount
	at    map[string]int64 // the amounts, by their stacks
}

func (h *holding) total() (sum int64) {
	if h != nil {
		for _, amount := range h.items {
			sum += amount
		}
	}
	return sum
}

// New reads the answer to a wire.Inventory. files are those in the member's data directory.
func New(process int, list []byte, files []string) Inventory {
	inv, open := Inventory{process: process, held: map[kind]*holding{}, Timers: map[string]time.Duration{}}, map[string]bool{}
	tracing := false
	for item := range strings.SplitSeq(string(list), wire.EndOfItem) {
		fields := strings.Split(item, "\x00")
		if len(fields) < 4 {
			continue
		}
		amount, _ := strconv.ParseInt(fields[2], 10, 64) // the guest has written a number
		switch id, name, stack := fields[1], fields[3], fields[4:]; fields[0] {
		case wire.HeldGoroutine:
			switch {
			case !awaitsPeer(stack):
				inv.add(kind{Goroutines, entryOf(name, stack)}, id, 1, stack)
			case slices.ContainsFunc(stack, readsSocket):
				inv.watched++
			}
		case wire.HeldSocket:
			inv.add(kind{sockets, ""}, id, 1, nil)
		case wire.HeldFile:
			if open[name] || strings.HasSuffix(name, " (deleted)") { // a store may keep each of its files open once
				inv.add(kind{OpenFiles, levers.Pattern(path.Base(name))}, id+name, 1, nil)
			}
			open[name] = true
		case wire.HeldMemory:
			tracing = tracing || slices.ContainsFunc(stack, tracesRequests)
			if owner := ownerOf(stack); owner != "" && !slices.ContainsFunc(stack, isBuffering) {
				inv.add(kind{Memory, owner}, "", amount, stack)
			}
		case wire.SetTimer:
			inv.addTimer(time.Duration(amount), stack)
		}
	}
	if tracing {
		maps.DeleteFunc(inv.held, func(k kind, _ *holding) bool { return k.what == Memory })
	}
	for _, file := range files {
		inv.add(kind{Files, levers.Pattern(file)}, file, 1, nil)
	}
	return inv
}

func (inv *Inventory) add(k kind, id string, amount int64, stack []string) {
	h := cmp.Or(inv.held[k], &holding{items: map[string]int64{}, at: map[string]int64{}})
	h.items[id] += amount
	inv.held[k] = h
	place := strings.Join(stack, "\n")
	if h.at[place] += amount; h.at[place] >= h.at[strings.Join(h.stack, "\n")] {
		h.stack = stack
	}
}

// awaitsPeer reports whether a goroutine waits for input from a connection. It is the other side that keeps that open, usually in a pool.
// A pipe has both of its ends in the same process.
func awaitsPeer(stack []string) bool {
	return slices.ContainsFunc(stack, func(call string) bool { return strings.Contains(call, ").Read:") }) &&
		!slices.ContainsFunc(stack, func(call string) bool { return strings.HasPrefix(call, "io.(*pipe)") })
}

func readsSocket(call string) bool { return strings.HasPrefix(call, "net.(*conn).Read:") }

// isBuffering reports whether a call makes the buffer of a connection or a file. Those are counted themselves.
func isBuffering(call string) bool { return strings.HasPrefix(call, "bufio.New") }

// tracesRequests reports whether a call belongs to gRPC's request tracing, which etcd turns on at the log level debug. That keeps the messages
// of recent requests on purpose. A profile only says who has allocated them, so they can't be told from a leak.
func tracesRequests(call string) bool {
	function, _, _ := strings.Cut(call, ":")
	return function == "golang.org/x/net/trace.New" || function == "golang.org/x/net/trace.newFamily"
}

// addTimer leaves out the timers of libraries unless their time is round, because those mostly pass on a client's deadline.
func (inv *Inventory) addTimer(after time.Duration, stack []string) {
	i, round := slices.IndexFunc(stack, isCaller), after.Round(100*time.Millisecond)
	if i < 0 || strings.HasPrefix(stack[i], "crypto/") { // that one only warns about a lack of entropy
		return
	}
	if owner := ownerOf(stack); wire.Own(stack[i]) || (after-round).Abs() < 20*time.Microsecond {
		inv.Timers[owner] = max(inv.Timers[owner], round)
	}
}

// entryOf names a goroutine by its function. Wrappers say nothing, so it is then named by the outermost function that is the store's own.
func entryOf(entry string, stack []string) string {
	for _, call := range slices.Backward(stack) {
		if wire.Own(call) && !strings.Contains(call, ".gowrap") {
			return functionOf(call)
		}
	}
	entry, _, _ = strings.Cut(entry, ".gowrap")
	return functionOf(entry)
}

// ownerOf returns the innermost function of a stack that is the store's own, or else that of a library. It is "" for the simulation itself.
func ownerOf(stack []string) string {
	i := slices.IndexFunc(stack, wire.Own)
	if i < 0 {
		i = slices.IndexFunc(stack, isCaller)
	}
	if i < 0 || !slices.ContainsFunc(stack, isCaller) {
		return ""
	}
	return functionOf(stack[i])
}

// isCaller reports whether a call is outside of the packages that only carry out what others ask for.
func isCaller(call string) bool {
	pkg, _, _ := strings.Cut(call, ".")
	return !slices.Contains([]string{"runtime", "syscall", "time", "context", "net", "sync"}, pkg) && !strings.HasPrefix(pkg, "internal/")
}

// functionOf returns the name of a call's function, from its package on. Closures lose their numbers, which change with unrelated edits.
func functionOf(call string) string {
	name, _, _ := strings.Cut(short(call), ":")
	return closure.ReplaceAllString(name, "")
}

var closure = regexp.MustCompile(`(\.func\d+)+(\.\d+)*$`)

// short returns a call without the directories of its package.
func short(call string) string {
	outside, _, _ := strings.Cut(call, "[") // type arguments can have slashes
	return call[strings.LastIndexByte(outside, '/')+1:]
}
