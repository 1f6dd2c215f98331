package calibration

import (
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/perf/benchfmt"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports"
)

// file returns what a format writes; "" if there is no such format.
func file(t *testing.T, sum *reports.Summary, name string) string {
	var text strings.Builder
	if format, exists := reports.Find(name); exists {
		if err := format.Write(&text, sum); err != nil {
			t.Fatal(err)
		}
	}
	return text.String()
}

func briefResult(t *testing.T, sum *reports.Summary) string {
	var text strings.Builder
	if err := terminal.WriteResult(&text, sum, terminal.Style{}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(text.String()), " ")
}

// audit compares the figures of a run's files with what its store has noted.
type audit struct {
	*testing.T
	sum    *reports.Summary
	served []request
	wrong  []string
}

// wrongFiles reads every file with figures back, with the reader of the tool that it is for where that is written in Go.
func wrongFiles(t *testing.T, sum *reports.Summary, served []request) []string {
	a := &audit{T: t, sum: sum, served: served}
	a.timeseries()
	a.histogramLog()
	a.percentileCurve()
	a.benchmarkLines()
	a.benchmarkList()
	a.perfdash()
	a.metrics()
	return a.wrong
}

// compare allows for the three digits of a histogram.
func (a *audit) compare(what string, got, want float64) {
	if !(math.Abs(got-want) <= .002*want) {
		a.wrong = append(a.wrong, fmt.Sprintf("%s is %.6g, and the truth is %.6g", what, got, want))
	}
}

// waits are latencies in milliseconds, in ascending order.
type waits []float64

// waits returns those of the requests that weren't refused. The phases themselves are checked elsewhere.
func (a *audit) waits(phase string) (all waits) {
	for _, r := range a.served {
		of := history.PhaseOf(a.sum.Latency.Phases, &history.Op{Due: r.from, Return: r.to})
		if r.outcome != history.Fail && (phase == "all" || phase == of) {
			all = append(all, r.length().Seconds()*1000)
		}
	}
	slices.Sort(all)
	return all
}

func (w waits) quantile(q float64) float64 {
	if len(w) == 0 {
		return math.NaN()
	}
	return w[int(math.Ceil(q*float64(len(w))-1e-6))-1]
}

func (w waits) mean() (mean float64) {
	for _, ms := range w {
		mean += ms / float64(len(w))
	}
	return mean
}

func (a *audit) timeseries() {
	rows, err := csv.NewReader(strings.NewReader(file(a.T, a.sum, "csv"))).ReadAll()
	if err != nil {
		a.Fatal(err)
	}
	type counts struct{ listed, answered, ok, failed int }
	got, want := map[int]counts{}, make([]counts, (a.sum.Latency.Length+time.Second-1)/time.Second)
	for _, row := range rows[1:] {
		column := func(name string) (n int) {
			if i := slices.Index(rows[0], name); i >= 0 {
				n, _ = strconv.Atoi(row[i])
			}
			return n
		}
		c := got[column("second")]
		got[column("second")] = counts{1, c.answered + column("answered"), c.ok + column("ok"), c.failed + column("fail") + column("unknown")}
	}
	for _, r := range a.served {
		due := &want[min(int(r.from/time.Second), len(want)-1)]
		if r.outcome != history.OK {
			due.failed++
			continue
		}
		due.ok++
		if r.to < a.sum.Latency.Length {
			want[r.to/time.Second].answered++
		}
	}
	for second, c := range want {
		c.listed = 1
		if got[second] != c {
			a.wrong = append(a.wrong, fmt.Sprintf("second %d of timeseries.csv has %+v, and the truth is %+v", second, got[second], c))
			return
		}
	}
}

func (a *audit) histogramLog() {
	counts, longest := map[string]float64{}, map[string]float64{}
	log := hdrhistogram.NewHistogramLogReader(strings.NewReader(file(a.T, a.sum, "hlog")))
	for {
		h, err := log.NextIntervalHistogram()
		if err != nil && !errors.Is(err, io.EOF) {
			a.Fatal(err)
		}
		if h == nil {
			break
		}
		counts[h.Tag()] += float64(h.TotalCount())
		longest[h.Tag()] = max(longest[h.Tag()], float64(h.Max())/1e6)
	}
	for tag, phase := range map[string]string{"": "all", "write.all": "all", "write.send.all": "all", "write": "quiet", "write.recovery": "recovery"} {
		want := a.waits(phase)
		a.compare(fmt.Sprintf("the count of tag %q in latency.hlog", tag), counts[tag], float64(len(want)))
		if len(want) > 0 {
			a.compare(fmt.Sprintf("the maximum of tag %q in latency.hlog", tag), longest[tag], want.quantile(1))
		}
	}
}

func (a *audit) percentileCurve() { a.curve("write.hgrm", file(a.T, a.sum, "hgrm")) }

// curve checks the summary at the end of HdrHistogram's percentile distribution.
func (a *audit) curve(name, text string) {
	want := a.waits("all")
	a.compare("the mean of "+name, numberAfter(text, `Mean += +`), want.mean())
	a.compare("the maximum of "+name, numberAfter(text, `Max += +`), want.quantile(1))
	a.compare("the count of "+name, numberAfter(text, `Total count += +`), float64(len(want)))
}

func numberAfter(text, pattern string) float64 {
	found := regexp.MustCompile(pattern + `([\d.e+-]+)`).FindStringSubmatch(text)
	if found == nil {
		return math.NaN()
	}
	n, _ := strconv.ParseFloat(found[1], 64) // 0 is wrong, too
	return n
}

// benchmarkLines reads bench.txt as benchstat does.
func (a *audit) benchmarkLines() {
	total, lines := 0, benchfmt.NewReader(strings.NewReader(file(a.T, a.sum, "bench")), "bench.txt")
	for lines.Scan() {
		switch line := lines.Result().(type) {
		case *benchfmt.SyntaxError:
			a.Fatal(line)
		case *benchfmt.Result:
			_, phase, hasPhase := strings.Cut(line.Name.String(), "/phase=")
			if !hasPhase {
				continue
			}
			want := a.waits(phase)
			for name, ms := range map[string]float64{"p50": want.quantile(.5), "p99": want.quantile(.99), "mean": want.mean()} {
				got, _ := line.Value(name + "-sec")
				a.compare(name+" of "+phase+" in bench.txt", 1000*got, ms)
			}
			total += line.Iters
		}
	}
	a.compare("the count of bench.txt", float64(total), float64(len(a.waits("all"))))
}

func (a *audit) benchmarkList() {
	var list []struct {
		Name, Unit string
		Value      float64
	}
	if err := json.Unmarshal([]byte(file(a.T, a.sum, "bench-json")), &list); err != nil {
		a.wrong = append(a.wrong, "bench.json: "+err.Error())
	}
	got := map[string]float64{}
	for _, item := range list {
		_, name, _ := strings.Cut(item.Name, " ")
		got[name+" in "+item.Unit] = item.Value
	}
	answers := 0
	for _, r := range a.served {
		if r.outcome == history.OK && r.to < a.sum.Latency.Length {
			answers++
		}
	}
	a.compare("the quiet p50 of bench.json", got["write.p50{quiet} in ms"], a.waits("quiet").quantile(.5))
	a.compare("the time per answer of bench.json", got["time per answer in ms"], 1000*a.sum.Latency.Length.Seconds()/float64(answers))
}

func (a *audit) perfdash() {
	var document struct {
		DataItems []struct {
			Data   map[string]float64
			Labels map[string]string
		}
	}
	if err := json.Unmarshal([]byte(file(a.T, a.sum, "perfdash")), &document); err != nil || len(document.DataItems) == 0 {
		a.Fatalf("perfdash.json has no items: %v", err)
	}
	for _, item := range document.DataItems {
		if item.Labels["Metric"] != "" { // see TestEveryMetricEverywhere
			continue
		}
		phase := item.Labels["Phase"]
		a.compare("p90 of "+phase+" in perfdash.json", item.Data["Perc90"], a.waits(phase).quantile(.9))
	}
}

// metrics holds the recovery in metrics.prom to that of the claims, which is checked against the truth.
func (a *audit) metrics() {
	longest := 0.0
	for line := range strings.Lines(file(a.T, a.sum, "metrics")) {
		if strings.HasPrefix(line, "whitewater_fault_recovery_seconds{") {
			longest = max(longest, numberAfter(line, `\} `))
		}
	}
	claim := a.sum.Claims[0]
	neverResumed := claim.AtLeast || math.IsNaN(claim.Value)
	if !neverResumed || !math.IsNaN(longest) {
		a.compare("the longest recovery in metrics.prom", longest, claim.Value/1e9)
	}
}

// HdrHistogram's own program reads the whole run from latency.hlog, without any option and with a tag.
func TestHistogramLogProcessor(t *testing.T) {
	tier.Slow(t, "it starts Java")
	const jar = "/usr/share/java/hdrhistogram.jar"
	java := tier.NeedsProgram(t, "java")
	_, err := os.Stat(jar)
	tier.Needs(t, "Debian's libhdrhistogram-java", err)
	for seed := range uint64(tier.Rounds(t, 2, 20)) {
		sum, served := drawOutages(seed + 1).run(t)
		a, log := &audit{T: t, sum: sum, served: served}, filepath.Join(t.TempDir(), "latency.hlog")
		if err := os.WriteFile(log, []byte(file(t, sum, "hlog")), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, options := range [][]string{nil, {"-tag", "write.all"}} {
			args := append([]string{"-Duser.language=en", "-cp", jar, "org.HdrHistogram.HistogramLogProcessor", "-i", log}, options...)
			out, err := exec.CommandContext(t.Context(), java, args...).CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %v\n%s", options, err, out)
			}
			a.curve(fmt.Sprint("HistogramLogProcessor ", options), string(out))
		}
		if a.wrong != nil {
			t.Error(strings.Join(a.wrong, "\n"))
		}
	}
}
