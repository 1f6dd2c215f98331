package latency

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// WriteLog writes the latencies (see Recording.Latency) as an HdrHistogram interval log, version 1.3, with one line for
// each step and tag: "read" from due time, "read.send" from send time, with the phase appended where it is not quiet
// ("read.faulty"), and "read.all" for all phases. The line without a tag has all operations from due time, because that is the
// one that HdrHistogram's tools read by default. The maximum is in milliseconds, the histograms are in nanoseconds.
func WriteLog(w io.Writer, r *Recording) error {
	out := bufio.NewWriter(w)
	log, base := hdrhistogram.NewHistogramLogWriter(out), r.Epoch.UnixMilli()
	err := errors.Join(
		log.OutputLogFormatVersion(),
		log.OutputComment("[tags: operation, .send if read from send time, .faulty or .recovery if not quiet, .all for all phases; no tag: everything]"),
		log.OutputComment("[answered operations, and those never answered with the time that they waited]"),
		log.OutputBaseTime(base), log.OutputStartTime(base), log.OutputLegend(),
	)
	var e encoder
	sum := new(packer)
	for step := range r.steps {
		from, _ := r.span(step.second)
		_, to := r.span(step.second + r.Step - 1)
		begins, ends := float64(base%1000+(from-r.Start).Milliseconds())/1000, float64(base%1000+(to-r.Start).Milliseconds())/1000
		lines := map[packed]string{} // most histograms of a step come several times
		write := func(prefix string, h packed) {
			if h == "" {
				return
			}
			if lines[h] == "" {
				lines[h] = fmt.Sprintf("%f,%f,%f,%s\n", begins, ends-begins, float64(h.quantiles(1)[0])/1e6, e.encode(h))
			}
			out.WriteString(prefix + lines[h])
		}
		write("", step.sum(All, Due, sum))
		for _, row := range step.latencies {
			for _, face := range Faces {
				write("Tag="+tag(row.series, face)+",", row.faces[face])
			}
		}
		for _, op := range r.Ops {
			for _, face := range Faces {
				write("Tag="+tag(series{All, op}, face)+",", step.sum(op, face, sum))
			}
		}
	}
	return errors.Join(err, out.Flush())
}

// sum returns the latencies of an operation in all phases. The operation may be All.
func (s step) sum(op string, face Face, sum *packer) packed {
	for _, row := range s.latencies {
		if op == All || op == row.op {
			sum.merge(row.faces[face])
		}
	}
	return sum.take()
}

func tag(at series, face Face) string {
	name := at.op
	if face == Send {
		name += ".send"
	}
	if at.phase != Quiet {
		name += "." + at.phase
	}
	return name
}

// encoder writes histograms in HdrHistogram's compressed encoding, version 2. The library's encoder makes a new compressor for each, which
// takes ten times as long as all the rest.
type encoder struct {
	counts     []byte
	compressed bytes.Buffer
	zip        *zlib.Writer
}

// Each part of the encoding begins with a cookie that says how to read it.
const (
	plainCookie      = uint32(hdrhistogram.V2EncodingCookieBase | 0x10)
	compressedCookie = uint32(hdrhistogram.V2CompressedEncodingCookieBase | 0x10)
)

func (e *encoder) encode(h packed) string {
	e.counts = e.counts[:0]
	var next bucket
	for b, count := range h.all {
		if empty := int64(b - next); empty == 1 {
			e.counts = append(e.counts, 0)
		} else if empty > 1 {
			e.counts = binary.AppendVarint(e.counts, -empty)
		}
		e.counts, next = binary.AppendVarint(e.counts, count), b+1
	}
	var head []byte
	for _, n := range []uint32{plainCookie, uint32(len(e.counts)), 0, digits} {
		head = binary.BigEndian.AppendUint32(head, n)
	}
	for _, n := range []uint64{uint64(lowest), uint64(highest), math.Float64bits(1)} {
		head = binary.BigEndian.AppendUint64(head, n)
	}
	if e.zip == nil {
		e.zip, _ = zlib.NewWriterLevel(nil, zlib.BestCompression) // the level is valid
	}
	e.compressed.Reset()
	e.zip.Reset(&e.compressed)
	e.zip.Write(head) // a buffer takes everything
	e.zip.Write(e.counts)
	e.zip.Close()
	head = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(head[:0], compressedCookie), uint32(e.compressed.Len()))
	return base64.StdEncoding.EncodeToString(append(head, e.compressed.Bytes()...))
}

// longestLogLine is more than a histogram with all its buckets filled takes.
const longestLogLine = 1 << 20

// ReadLog reads back what WriteLog wrote: the histograms of a log by tag, all seconds together. It leaves out the lines that
// are sums of others.
func ReadLog(r io.Reader) (map[string]*Histogram, error) {
	byTag := map[string]*Histogram{}
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, longestLogLine)
	for n := 1; lines.Scan(); n++ {
		line, tagged := bytes.CutPrefix(bytes.TrimSpace(lines.Bytes()), []byte("Tag="))
		name, _, _ := bytes.Cut(line, []byte(","))
		if !tagged || bytes.HasSuffix(name, []byte("."+All)) {
			continue
		}
		next, err := hdrhistogram.DecodePacked(line[bytes.LastIndexByte(line, ',')+1:])
		if err != nil {
			return nil, fmt.Errorf("read histogram log: line %d: %w", n, err)
		}
		if byTag[string(name)] == nil {
			byTag[string(name)] = NewHistogram()
		}
		byTag[string(name)].all.Merge(next)
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("read histogram log: %w", err)
	}
	return byTag, nil
}
