package workloads

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// chooser chooses names by weight.
type chooser struct {
	names   []string
	weights []int
	total   int
	// later returns the chooser that has replaced this one by now, or nil. It is nil if the mix never changes.
	later func() *chooser
}

// choose returns a chooser for a mix. It sorts the names, so that a seed gives the same choices whatever the map's order.
func choose(mix map[string]int) chooser {
	var c chooser
	for _, name := range slices.Sorted(maps.Keys(mix)) {
		if weight := mix[name]; weight > 0 {
			c.names = append(c.names, name)
			c.weights = append(c.weights, weight)
			c.total += weight
		}
	}
	return c
}

func (c chooser) pick(rng *rand.Rand) string {
	if c.later != nil {
		if now := c.later(); now != nil {
			c = *now
		}
	}
	if c.total == 0 {
		return ""
	}
	n := rng.IntN(c.total)
	for i, weight := range c.weights {
		if n -= weight; n < 0 {
			return c.names[i]
		}
	}
	return ""
}

// writer makes the values of one worker. No worker of any run uses the same value, so each value identifies the request
// that wrote it.
type writer struct {
	run    string
	worker int
	seq    int
	size   int
	plain  bool // fill values up with one letter
}

func (p Params) writer(worker int) writer {
	return writer{run: p.Run, worker: worker, size: p.ValSize, plain: p.Compressible}
}

func (w *writer) next() string {
	w.seq++
	b := append(append(make([]byte, 0, 64), w.run...), '.')
	b = append(strconv.AppendInt(b, int64(w.worker), 10), '.')
	b = strconv.AppendInt(b, int64(w.seq), 10)
	if w.plain {
		return pad(b, w.size)
	}
	return padding.Value(b, w.size)
}

// number returns a decimal number that no other worker of the workload uses.
func (w *writer) number() string {
	w.seq++
	return strconv.Itoa(w.seq*MaxWorkers + w.worker)
}

// pad extends a name to size bytes with one letter. The separator keeps it different from all others.
func pad(name []byte, size int) string {
	if len(name) >= size {
		return string(name)
	}
	var b strings.Builder
	b.Grow(size)
	b.Write(name)
	b.WriteByte('-')
	for b.Len() < size {
		b.WriteString(letters[:min(len(letters), size-b.Len())])
	}
	return b.String()
}

var letters = strings.Repeat("x", 1024)

// numbered returns the n-th key of a prefix, with leading zeros, so that keys sort by number.
func numbered(prefix string, n, digits int) string {
	text := strconv.AppendInt(make([]byte, 0, 20), int64(n), 10)
	b := append(make([]byte, 0, 64), prefix...)
	for range digits - len(text) {
		b = append(b, '0')
	}
	return string(append(b, text...))
}
