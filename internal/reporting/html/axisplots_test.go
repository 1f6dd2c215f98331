package html

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// constantRun has the same value for every metric.
type constantRun float64

func (constantRun) MetricNames() []string    { return nil }
func (constantRun) ClaimedMetrics() []string { return nil }
func (r constantRun) Measure(string) (units.Quantity, bool) {
	return units.Quantity{Unit: units.PerSecond, Value: float64(r)}, true
}

// The longest axis is horizontal, the other one gives the series, and the vertical scale starts at zero.
func TestPlotAlongAxis(t *testing.T) {
	var cells []figures.Cell
	for _, nodes := range []string{"3", "5"} {
		for i, shape := range []string{"loss=1%", "loss=2%", "loss=4%"} {
			for _, rate := range []constantRun{0, 50} {
				cells = append(cells, figures.Cell{Settings: map[string]string{"nodes": nodes, "shape": shape}, Run: rate * constantRun(i)})
			}
		}
	}
	p := plotAlongAxis(figures.New([]string{"shape", "nodes"}, cells), []string{"all.rate"})
	if p.Axis != "shape" || !slices.Equal(p.Key.Names, []string{"nodes=3", "nodes=5"}) || p.Labels[2].Label != "4%" || len(p.Charts[0].Lines) != 2 {
		t.Fatalf("%+v", p)
	}
	if point := p.Charts[0].Points[2]; point.High != plotTop || point.Y != plotTop+plotHeight/2 || point.Low != plotTop+plotHeight {
		t.Errorf("%+v", point)
	}
}

func TestDistinctParts(t *testing.T) {
	for values, want := range map[string]string{
		"10ms 100ms": "10ms 100ms",
		"t,1s,for,1s,do,kill t,1s,for,3s,do,kill":       "1s 3s",
		"kill kill,pause":                               "kill kill,pause",
		"etcd stores/consul/target.yaml stores/zk.yaml": "etcd consul zk",
		"old/zk.yaml new/zk.yaml":                       "old/zk.yaml new/zk.yaml",
	} {
		if got := strings.Join(distinctParts(storeNames(strings.Fields(values))), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
