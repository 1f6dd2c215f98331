package latency

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// WriteCurve writes a histogram as HdrHistogram's percentile distribution (.hgrm), in milliseconds.
func WriteCurve(w io.Writer, h *Histogram) error {
	_, err := h.dense.PercentilesPrint(w, 5, float64(time.Millisecond))
	return err
}

// WriteLog writes the latencies (see Recording.Latency) as an HdrHistogram interval log, version 1.3, with one line for
// each step and tag: "read" from due time, "read.send" from send time, with the phase appended where it is not quiet
// ("read.faulty"). The maximum is in milliseconds, the histograms are in nanoseconds.
func WriteLog(w io.Writer, r *Recording) error {
	log := hdrhistogram.NewHistogramLogWriter(w)
	base := r.Epoch.UnixMilli()
	log.SetBaseTime(base / 1000 * 1000)
	err := errors.Join(
		log.OutputLogFormatVersion(),
		log.OutputComment("[tags: operation, .send if read from send time, .faulty or .recovery if not quiet]"),
		log.OutputComment("[answered operations, and those never answered with the time that they waited]"),
		log.OutputBaseTime(base), log.OutputStartTime(base), log.OutputLegend(),
	)
	for step := range r.steps {
		from, _ := r.span(step.second)
		_, to := r.span(step.second + r.Step - 1)
		for _, row := range step.latencies {
			for _, face := range Faces {
				h := row.faces[face]
				if h.TotalCount() == 0 || err != nil {
					continue
				}
				h.SetTag(tag(row.series, face))
				h.SetStartTimeMs(base + (from - r.Start).Milliseconds())
				h.SetEndTimeMs(base + (to - r.Start).Milliseconds())
				err = log.OutputIntervalPackedHistogram(h)
			}
		}
	}
	return err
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

// ReadLog reads back what WriteLog wrote: the histograms of a log by tag, all seconds together.
func ReadLog(r io.Reader) (map[string]*Histogram, error) {
	log := hdrhistogram.NewHistogramLogReader(r)
	byTag := map[string]*Histogram{}
	for {
		next, err := log.NextIntervalHistogram()
		if err != nil {
			return nil, fmt.Errorf("read histogram log: %w", err)
		}
		if next == nil {
			return byTag, nil
		}
		if byTag[next.Tag()] == nil {
			byTag[next.Tag()] = NewHistogram()
		}
		byTag[next.Tag()].dense.Merge(next)
	}
}

// WriteCSV writes the run second by second, a line for each operation: what was due, how it ended, and the latency (see
// Recording.Latency) of its step in milliseconds from both faces.
func WriteCSV(w io.Writer, r *Recording) error {
	text := bufio.NewWriter(w)
	text.WriteString("second,phase,op,due,ok,fail,unknown,due_p50_ms,due_p99_ms,due_max_ms,send_p50_ms,send_p99_ms,send_max_ms,unsent\n")
	if r.Sparse {
		return text.Flush()
	}
	for step := range r.steps {
		columns := map[series]string{}
		for _, row := range step.latencies {
			columns[row.series] = quantileColumns(row.faces[Due]) + quantileColumns(row.faces[Send])
		}
		for _, row := range step.counts {
			due := row.ok + row.fail + row.unknown + row.unsent
			fmt.Fprintf(text, "%d,%s,%s,%d,%d,%d,%d%s,%d\n", row.second, row.phase, row.op, due, row.ok, row.fail, row.unknown, columns[row.series], row.unsent)
		}
	}
	return text.Flush()
}

func quantileColumns(h *hdrhistogram.PackedHistogram) string {
	if h.TotalCount() == 0 {
		return ",,,"
	}
	return "," + ms(min(h.ValueAtPercentile(50), h.Max())) + "," + ms(min(h.ValueAtPercentile(99), h.Max())) + "," + ms(h.Max())
}

func ms(ns int64) string { return strconv.FormatFloat(float64(ns)/1e6, 'f', 3, 64) }
