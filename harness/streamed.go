package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/room"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// JudgeStream judges a stored history record by record, in memory that does not grow with it: linearizable alone. Other
// checks of the scenario (all, if it names none) are unknown, and so are claims. The run's reports stay as they are.
func JudgeStream(ctx context.Context, run *store.Run, s *scenarios.Scenario, opts reports.Options) (*reports.Summary, error) {
	stated, err := ParseClaims(s.Claims)
	if err != nil {
		return nil, err
	}
	if err := run.Intact(); err != nil {
		return nil, err
	}
	stored := &Recorded{Run: run}
	if err := stored.load(); err != nil {
		return nil, err
	}
	killed := killed(run)
	judged, err := checker.JudgeStream(ctx, func(each func(history.Record) error) (bool, error) {
		torn, err := run.Records(each)
		return torn || killed, err
	}, LimitsOf(s))
	if err != nil {
		return nil, unreadable(run, err)
	}
	results := judged.Results
	undecide(&judged.History.Meta, results)
	names := s.Checks
	if len(names) == 0 {
		for _, c := range checker.All {
			names = append(names, c.Name)
		}
	}
	for _, name := range names {
		if !slices.ContainsFunc(results, func(r checker.Result) bool { return r.Checker == name }) {
			results = append(results, checker.Result{Checker: name, Why: "the history was not read whole: a stream judges linearizable alone"})
		}
	}
	opts.Claims, opts.Expect, opts.Internal, opts.Signal, opts.Counted = stated, s.Expect, bug(results), stored.Signal, judged.Ops
	opts.Environment, opts.Warnings = stored.Environment, append(opts.Warnings, stored.warnings...)
	return reports.Summarise(judged.History, results, opts), nil
}

// undecide takes back violations in a run whose load another client sent, or load generators that were lost or have clocks of their own. Only
// the check of the whole history finds out whether the store gave the wrong answer.
func undecide(m *history.Meta, results []checker.Result) {
	doubt := ""
	switch {
	case m.Client != "":
		doubt = fmt.Sprintf("whether the store gave it or the client (%s)", m.Client)
	case len(m.LostGenerators) > 0:
		doubt = fmt.Sprintf("whether load generator %d, which was lost, is the reason", m.LostGenerators[0])
	case m.ClockError > 0:
		doubt = "whether the clocks of the load generators' machines are the reason"
	}
	for i := range results {
		if r := &results[i]; doubt != "" && r.Verdict == checker.Fail {
			r.Excuse(fmt.Sprintf("a wrong answer was found, but a stream can't tell %s: check the whole history, with --stream=false", doubt))
		}
	}
}

// unpackedShare is how many bytes of memory a byte of a history's lines takes, once it is read whole and judged: 2.9 with a
// million operations and all checks.
const unpackedShare = 3

// TooLarge reports whether reading a run's history whole would take more memory than its checks may, or than is left, and how large it is.
func TooLarge(run *store.Run, s *scenarios.Scenario) (bool, int64, error) {
	unpacked, err := run.Unpacked()
	most := int64(s.Checker.Memory)
	if m, known := room.MemoryNow(); known {
		most = min(most, m.Free)
	}
	return unpacked > most/unpackedShare, unpacked, err
}

// Fits reports whether the machine has enough memory left to read and judge a history of this size whole; false if that isn't known.
func Fits(unpacked int64) bool {
	m, _ := room.MemoryNow()
	return unpacked < m.Free/unpackedShare
}
