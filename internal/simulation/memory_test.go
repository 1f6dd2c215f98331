package simulation

import (
	"strings"
	"testing"
)

func TestRunaway(t *testing.T) {
	const mib = 1 << 20
	growing := []heap{{"n1", 300 * mib}, {"n2", 500 * mib}, {"n3", 400 * mib}}
	if p := runaway(growing, 0); p == nil || p.Process != "n2" || !strings.Contains(p.What, "500 MiB") {
		t.Errorf("got %+v, want a problem with n2", p)
	}
	if p := runaway(growing, 200*mib); p != nil {
		t.Errorf("a large load explains that much, but got %+v", p)
	}
	var clients []heap
	for range 100 {
		clients = append(clients, heap{"client", 30 * mib})
	}
	if p := runaway(clients, 0); p != nil {
		t.Errorf("many small processes are no runaway, but got %+v", p)
	}
}
