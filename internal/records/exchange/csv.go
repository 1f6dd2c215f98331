package exchange

import (
	"cmp"
	"context"
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// columns of the CSV form; times are nanoseconds since the run's epoch.
var columns = []string{"index", "process", "node", "stage", "f", "key", "value", "expect", "outcome", "succeeded", "error", "read", "mod", "rev", "term", "due_ns", "call_ns", "return_ns"}

// cell keeps recorded text from being a formula to a spreadsheet: what begins with one of = + - @, a tab or a carriage
// return gets an apostrophe in front, and so does what begins with an apostrophe. To read a cell back, take one away.
func cell(text string) string {
	if text != "" && strings.ContainsRune("=+-@\t\r'", rune(text[0])) {
		return "'" + text
	}
	return text
}

// WriteCSV writes a row for each operation, with its columns named in the first. A history without times has empty ones.
// If the run has several workloads, the last column names the one that sent the operation.
func WriteCSV(ctx context.Context, w io.Writer, s *history.Stream) error {
	out := csv.NewWriter(w)
	meta, header := &s.Outline.Meta, columns
	if len(meta.Workloads) > 0 {
		header = append(slices.Clip(columns), "workload")
	}
	if err := out.Write(header); err != nil {
		return err
	}
	err := s.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			row := rowOf(op, meta.Untimed)
			if len(meta.Workloads) > 0 {
				row = append(row, cell(cmp.Or(meta.WorkloadOf(op), &history.Workload{}).Name))
			}
			if err := out.Write(row); err != nil {
				return err
			}
		}
		return nil
	})
	out.Flush()
	return cmp.Or(err, out.Error())
}

func rowOf(op *history.Op, untimed bool) []string {
	read, mod := "", ""
	if len(op.Result.KVs) > 0 {
		read, mod = op.Result.KVs[0].Value, strconv.FormatInt(op.Result.KVs[0].Mod, 10)
	}
	row := []string{strconv.Itoa(op.ID), strconv.Itoa(int(op.Process)), cell(string(op.Answerer())), op.Stage.String(), op.Request.Kind.Function(), cell(op.Request.Key),
		cell(op.Request.Value), cell(op.Request.Expect), op.Result.Outcome.String(), strconv.FormatBool(op.Result.Succeeded), cell(op.Result.Error), cell(read), mod,
		strconv.FormatInt(op.Result.Header.Revision, 10), strconv.FormatUint(op.Result.Header.Term, 10),
	}
	if untimed {
		return append(row, "", "", "")
	}
	for _, at := range []time.Duration{op.Due, op.Call, op.Return} {
		row = append(row, strconv.FormatInt(int64(at), 10))
	}
	return row
}
