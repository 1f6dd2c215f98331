package latency

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"time"
)

// WriteCurve writes a histogram as HdrHistogram's percentile distribution (.hgrm), in milliseconds.
func WriteCurve(w io.Writer, h *Histogram) error {
	_, err := h.dense.PercentilesPrint(w, 5, float64(time.Millisecond))
	return err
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

func quantileColumns(h packed) string {
	if h == "" {
		return ",,,"
	}
	at := h.quantiles(.5, .99, 1)
	return "," + ms(at[0]) + "," + ms(at[1]) + "," + ms(at[2])
}

func ms(ns time.Duration) string { return strconv.FormatFloat(float64(ns)/1e6, 'f', 3, 64) }
