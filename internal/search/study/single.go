package study

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Single is the strategy that studies the first symptom of one stored run. Of its own runs, it only keeps the smallest.
type Single struct {
	// Show is called after each run with a line that says how far the study has come; nil = not needed.
	Show func(progress string)

	*study
	session  *lab.Session
	original reduce.Case
	ops      int // of the original run
	problem  error
}

// OfRun returns the study of the run at a path, which had a scenario and a schedule. Each smaller run gets some attempts.
func OfRun(path string, s *scenarios.Scenario, schedule nemesis.Schedule, sum *reports.Summary, attempts int, opts Options) *Single {
	c := &Case{Chosen: sum.Meta.Settings, Symptom: sum.Symptoms[0]}
	t := &Single{original: reduce.CaseOfRun(c.pin(s, &opts.Profile), schedule), ops: sum.Total}
	c.Adopt(sum.Symptoms[0], campaign.Result{Job: campaign.Job{Scenario: t.original.Build()}, Summary: sum})
	c.Run, opts.First = path, sum
	some := steps
	if !opts.Simulated { // one run after the other in real time would take too long for these
		some = slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return slices.Contains([]string{estimateStep, loadStep, requestsStep}, s.name) })
	}
	t.session = lab.Start(func(l *lab.Lab) {
		t.study = newStudy(l, c, opts, t.original)
		t.reducer.Attempts, t.reducer.Trim = attempts, true
		if opts.FromRealTime && !t.reproduce() {
			return
		}
		t.follow(some)
	})
	return t
}

// maxReproductionSeeds limits the search for a simulated run with a violation that was seen in real time.
const maxReproductionSeeds = 60

const reproduceStep = "reproduce"

// reproduce reports whether the original scenario fails with any seed.
func (t *Single) reproduce() bool {
	t.step = reproduceStep
	return t.reducer.Reproduce(maxReproductionSeeds)
}

// Next implements campaign.Strategy.
func (t *Single) Next() (campaign.Job, bool) {
	if t.problem != nil {
		return campaign.Job{}, false
	}
	return t.session.Next()
}

// Record implements campaign.Strategy.
func (t *Single) Record(r campaign.Result) error {
	if t.smallest.Summary == nil && r.Err != nil && !r.Interrupted && t.lab.Runs == 0 { // no run is possible at all
		t.session.Close()
		return r.Err
	}
	t.problem = t.session.Failure(r)
	if t.problem != nil {
		return nil
	}
	before := t.smallest.Summary
	t.session.Take(r)
	if t.Show != nil {
		t.Show(t.progress())
	}
	var err error
	for _, sum := range []*reports.Summary{before, r.Summary} {
		if sum != t.smallest.Summary {
			err = errors.Join(err, campaign.RemoveRun(sum))
		}
	}
	return err
}

// activities say what each step does.
var activities = map[string]string{
	reproduceStep: "searching for a seed that fails",
	rateStep:      "measuring the failure rate",
	"conditions":  "testing which conditions it requires",
	causeStep:     "searching for the cause",
}

func (t *Single) progress() string {
	text := fmt.Sprintf("%s, %s: %s", verdict.Count(t.lab.Runs, "run"), cmp.Or(activities[t.step], "shrinking"), t.Size())
	if rate := t.reducer.Rate(); rate.Runs > 0 {
		text += fmt.Sprintf("; %v seeds fail", rate)
	}
	return text
}

// Conclude implements campaign.Strategy.
func (t *Single) Conclude(signal int) (campaign.Outcome, error) {
	t.session.Close()
	if t.step == reproduceStep {
		text := fmt.Sprintf("\nthe violation didn't reproduce in %s, so nothing was shrunk\n"+
			"it may be rare, or need something that simulations lack, such as a data race; without --simulate, shrink works in real time\n",
			verdict.Count(t.lab.Runs, "simulated run"))
		return campaign.Outcome{Exit: cmp.Or(signal, reports.ExitUnknown), Text: text, Problem: t.problem}, nil
	}
	stopped := !t.session.Done()
	var b strings.Builder
	b.WriteString(t.describeSize(stopped && !t.Shrunk || t.Hurried))
	if t.Cause != nil && t.Cause.Runs == 0 {
		b.WriteString("\n" + t.Cause.Text())
	} else if t.Cause != nil {
		took := time.Duration(t.Cause.Seconds * float64(time.Second)).Round(time.Second)
		fmt.Fprintf(&b, "\nwhat %s in %v have shown about the cause:\n\n%s", verdict.Count(t.Cause.Runs, "run"), took, t.Cause.Text())
	} else if stopped && t.step == causeStep {
		b.WriteString("\nthe search for the cause was stopped before it had a result\n")
	}
	b.WriteString("\n")
	files, err := t.saveFiles()
	for _, row := range slices.Concat(t.resultRows(), files, t.runRows()) {
		fmt.Fprintf(&b, "%-9s %s\n", row[0], row[1])
	}
	o := campaign.Outcome{Exit: signal, Text: b.String(), Problem: errors.Join(t.problem, err)}
	if t.Cause != nil {
		o.Document = causeDocument{"whitewater/cause/1", t.Cause}
	}
	return o, nil
}

// describeSize says what is left of the run. early says that shrinking didn't come to its end.
func (t *Single) describeSize(early bool) string {
	var b strings.Builder
	left := t.original
	if t.smallest.Scenario != nil {
		left = reduce.CaseOf(t.smallest.Scenario)
	}
	for _, had := range t.original.Sections() {
		lines := left.Lines(had.Label)
		fmt.Fprintf(&b, "\n%d of %d %ss still reproduce the violation%s", len(lines), len(had.Lines), had.Unit, listed(lines))
	}
	if t.original.Lines(reduce.RequestsSection) == nil && t.Requests > 0 {
		fmt.Fprintf(&b, "\n%s in place of the load%s", verdict.Count(t.Requests, "request"), listed(left.Lines(reduce.RequestsSection)))
	}
	if list := t.reducer.List; list != nil && list.Scenario == nil {
		fmt.Fprintf(&b, "\nthe load wasn't reduced to a request list: %s\n", list.WhyNone)
	} else if list != nil && list.Remark != "" {
		b.WriteString(list.Remark + "\n")
	}
	format := "\n%d of %d operations are left, after %s"
	if t.Ops > t.ops { // with fewer faults, clients get more done
		format = "\nthe run has %d operations instead of %d, after %s"
	}
	fmt.Fprintf(&b, format, t.Ops, t.ops, verdict.Count(t.lab.Runs, "run"))
	switch {
	case early:
		b.WriteString("; the time ran out, so this may not be minimal")
	case t.smallest.Summary == nil:
		b.WriteString("; no smaller run reproduced the violation, but more --attempts may find one")
	}
	return b.String() + "\n"
}

// listed returns the end of a sentence that introduces some lines, and those lines.
func listed(lines []string) string {
	const maxLength = 256
	if len(lines) == 0 {
		return "\n"
	}
	text := ":\n"
	for _, line := range lines {
		text += "   " + verdict.ClipText(line, maxLength) + "\n"
	}
	return text
}

func (t *Single) resultRows() [][]string {
	rows := append([][]string{{"proof", verdict.ClipLine(t.Symptom.First, 400)}}, t.FactRows()...)
	if t.Takes != nil {
		rows = append(rows, []string{"takes", t.TakesLine()})
	}
	return rows
}

// saveFiles adds the regression test, and the Go test if there is one, to the directory of the smallest run.
func (t *Single) saveFiles() (rows [][]string, err error) {
	run, err := store.Open(t.Root, t.Run)
	if err != nil {
		return nil, err
	}
	test, err := t.RegressionTest(t.Simulated)
	if err == nil {
		err = campaign.Save(run.File(regression.FileOfRun), regression.Encode(test))
	}
	if err != nil {
		return nil, err
	}
	rows = [][]string{{"test", run.File(regression.FileOfRun)}, {"", regression.Describe(test)}}
	switch {
	case t.Test != "":
		rows = append(rows, []string{"Go test", run.File("finding_test.go")})
		err = campaign.Save(run.File("finding_test.go"), []byte(t.Test))
	case t.NoTest != "":
		rows = append(rows, []string{"Go test", "not generated: " + t.NoTest})
	}
	return rows, err
}

func (t *Single) runRows() [][]string {
	sum := t.smallest.Summary
	if sum == nil {
		return nil
	}
	rows := [][]string{{"report", sum.Report}, {"repeat", sum.Reproduce.Command}}
	if next := sum.Next(); next != nil && t.Cause != nil {
		rows = append(rows, []string{"next", next.Command}, []string{"", next.Purpose})
	}
	return rows
}

// causeDocument is the result for programs.
type causeDocument struct {
	Schema string `json:"schema"`
	*cause.Cause
}
