package latency

import (
	"encoding/binary"
	"math/bits"
	"sync"
	"time"
)

// bucket is the number of one of a Histogram's buckets. The first 2048 are 512 ns wide, and after each further 1024 the width doubles.
type bucket uint16

const (
	unitBits = 9
	halfBits = 10
	buckets  = 44 << halfBits // enough for the highest duration
)

// bucketOf returns a duration's bucket, and whether it is beyond their range.
func bucketOf(d time.Duration) (b bucket, over bool) {
	ns, over := inRange(d)
	units := uint64(ns) >> unitBits
	doublings := max(0, bits.Len64(units)-halfBits-1)
	return bucket(uint64(doublings)<<halfBits + units>>doublings), over
}

// value is the shortest duration in the bucket, in nanoseconds.
func (b bucket) value() int64 {
	doublings := max(0, int64(b)>>halfBits-1)
	return (int64(b) - doublings<<halfBits) << (doublings + unitBits)
}

// packed is a histogram in one or two bytes for each bucket that isn't empty. It is a list of varints: the distance from the bucket before,
// shifted by countBits, with the count in those bits. If the count doesn't fit they are zero, and it follows.
type packed string

const countBits = 4

// all gives the buckets with their counts, in rising order.
func (p packed) all(yield func(bucket, int64) bool) {
	var at bucket
	for p != "" {
		var head uint64
		head, p = p.next()
		count := head & (1<<countBits - 1)
		if count == 0 {
			count, p = p.next()
		}
		if at += bucket(head >> countBits); !yield(at, int64(count)) {
			return
		}
	}
}

// next cuts off the first varint.
func (p packed) next() (n uint64, rest packed) {
	for i := 0; ; i++ {
		if n |= uint64(p[i]&0x7f) << (7 * i); p[i] < 0x80 {
			return n, p[i+1:]
		}
	}
}

// quantiles returns what Histogram.Quantile would, for rising quantiles. It must not be empty.
func (p packed) quantiles(qs ...float64) []time.Duration {
	var total, seen int64
	for _, count := range p.all {
		total += count
	}
	out := make([]time.Duration, 0, len(qs))
	for b, count := range p.all {
		for seen += count; len(out) < len(qs) && float64(seen) >= nearestRank(qs[len(out)], float64(total)); {
			out = append(out, time.Duration((b+1).value()-1))
		}
	}
	return out
}

// packer adds up counts, and packs them.
type packer struct {
	counts [buckets]int64
	filled [buckets / 64]uint64 // a bit for each count that isn't zero
	bytes  []byte
}

// packers are empty ones.
var packers = sync.Pool{New: func() any { return new(packer) }}

func (p *packer) add(b bucket, count int64) {
	p.counts[b] += count
	p.filled[b/64] |= 1 << (b % 64)
}

func (p *packer) merge(from packed) {
	for b, count := range from.all {
		p.add(b, count)
	}
}

// take returns what was added, and leaves the packer empty.
func (p *packer) take() packed {
	out, last := p.bytes[:0], 0
	for i, word := range &p.filled {
		for ; word != 0; word &= word - 1 {
			b := 64*i + bits.TrailingZeros64(word)
			head, count := uint64(b-last)<<countBits, uint64(p.counts[b])
			if count < 1<<countBits {
				out = binary.AppendUvarint(out, head|count)
			} else {
				out = binary.AppendUvarint(binary.AppendUvarint(out, head), count)
			}
			p.counts[b], last = 0, b
		}
	}
	clear(p.filled[:])
	p.bytes = out
	return packed(out)
}
