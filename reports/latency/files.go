package latency

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/whitewater-kv/whitewater/history"
)

// WriteCurve writes a histogram as HdrHistogram's percentile distribution (.hgrm), in milliseconds.
func WriteCurve(w io.Writer, h *Histogram) error {
	dense := hdrhistogram.New(lowest, highest, digits)
	h.all.MergeInto(dense)
	_, err := dense.PercentilesPrint(w, 5, float64(time.Millisecond))
	return err
}

// WriteCSV writes the run second by second, with a line for each operation: what was due and how it ended, the latency (see
// Recording.Latency) of its step in milliseconds from both faces, and how many successful answers came in that second.
func WriteCSV(w io.Writer, r *Recording) error {
	text := bufio.NewWriter(w)
	text.WriteString("second,phase,op,due,ok,fail,unknown,due_p50_ms,due_p99_ms,due_max_ms,send_p50_ms,send_p99_ms,send_max_ms,unsent,answered\n")
	if r.Sparse {
		return text.Flush()
	}
	next := 0 // the first second that isn't written yet
	writeUntil := func(end int, s step) {
		columns := map[series]string{}
		for _, row := range s.latencies {
			columns[row.series] = quantileColumns(row.faces[Due]) + quantileColumns(row.faces[Send])
		}
		for ; next < end; next++ {
			for _, row := range r.rowsOf(next, s.counts) {
				due := row.ok + row.fail + row.unknown + row.unsent
				fmt.Fprintf(text, "%d,%s,%s,%d,%d,%d,%d%s,%d,%d\n", row.second, row.phase, row.op, due, row.ok, row.fail, row.unknown,
					cmp.Or(columns[row.series], ",,,,,,"), row.unsent, row.answered)
			}
		}
	}
	for s := range r.steps {
		writeUntil(s.second, step{})
		writeUntil(s.counts[len(s.counts)-1].second+1, s)
	}
	writeUntil(r.seconds(), step{})
	return text.Flush()
}

// rowsOf returns the rows of a second: those of what was due in it, with the answers that came in it. An operation without either gets
// a row of zeros, so that a chart shows the gap.
func (r *Recording) rowsOf(second int, due []*countRow) (rows []countRow) {
	for _, row := range due {
		if row.second == second {
			rows = append(rows, *row)
		}
	}
	rowOf := func(phase, op string) *countRow {
		i := slices.IndexFunc(rows, func(row countRow) bool { return row.series == series{phase, op} })
		if i < 0 {
			i, rows = len(rows), append(rows, countRow{second: second, series: series{phase, op}})
		}
		return &rows[i]
	}
	for c, of := range r.answers {
		for phase := 0; second < len(of.seconds) && phase < len(phaseNames); phase++ {
			if n := of.seconds[second][phase]; n > 0 {
				rowOf(phaseNames[phase], c.kind.Label()).answered += n
			}
		}
	}
	start, _ := r.span(second)
	for _, op := range r.Ops {
		if !slices.ContainsFunc(rows, func(row countRow) bool { return row.op == op }) {
			rowOf(history.PhaseAt(r.Phases, start), op)
		}
	}
	slices.SortFunc(rows, func(a, b countRow) int { return a.compare(b.series) })
	return rows
}

func quantileColumns(h packed) string {
	if h == "" {
		return ",,,"
	}
	at := h.quantiles(.5, .99, 1)
	return "," + ms(at[0]) + "," + ms(at[1]) + "," + ms(at[2])
}

func ms(ns time.Duration) string { return strconv.FormatFloat(float64(ns)/1e6, 'f', 3, 64) }
