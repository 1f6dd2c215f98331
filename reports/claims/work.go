package claims

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// workMetrics returns the metrics of the work of all members together. Each also exists for the leader and for a follower.
func workMetrics() (all []definition) {
	for _, kind := range work.Kinds {
		all = append(all, definition{workMetric(work.Metric{Kind: kind.Kind}), (*Judged).counted})
	}
	return all
}

func workMetric(m work.Metric) Metric {
	kind := work.Kinds[m.Kind]
	metric := Metric{Name: m.Name(), Doc: kind.Doc + "; counted by bench --simulate", Unit: Number, Counted: true, WholeRun: true}
	if kind.Bytes {
		metric.Unit = Bytes
	}
	return metric
}

// work reads the name of a metric that begins with work.Prefix.
func (p *parser) work(text string, at int) *Error {
	if m, known := work.Find(text); known {
		p.claim.Metric = workMetric(m)
		p.claim.Unit = p.claim.Metric.Unit
		return nil
	}
	var names, kinds []string
	for _, m := range work.Metrics() {
		names = append(names, m.Name())
	}
	for _, kind := range work.Kinds {
		kinds = append(kinds, kind.Name)
	}
	return &Error{At: at, Len: len(text), Problem: fmt.Sprintf("unknown metric %q%s", text, spelling.Meant(text, names)),
		Allowed: "work., work.leader., or work.follower., followed by " + strings.Join(kinds, ", ")}
}

// counted measures work. The count is exact for the run's seed.
func (j *Judged) counted(f Facts) {
	m, _ := work.Find(j.Metric.Name) // the parser has found it
	switch value, known := f.Work.Value(m); {
	case f.Work == nil:
		j.unknown("work is only counted in simulations, such as those of bench --simulate")
	case !known:
		j.unknown("it was not measured")
	default:
		j.N = int64(f.Work.Operations)
		j.exactly(value)
	}
}
