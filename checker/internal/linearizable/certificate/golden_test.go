package certificate_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// order is an outcome as lines.
func order(out ordered) []string {
	var lines []string
	if out.Certified() {
		for _, s := range out.steps {
			if s.Operation() == nil {
				lines = append(lines, fmt.Sprintf("=> %d: the store's own", s.Revision))
			} else {
				lines = append(lines, fmt.Sprintf("=> %d: op %d", s.Revision, s.Operation().ID))
			}
		}
	}
	for _, f := range out.Findings {
		who := ""
		if f.Op != nil {
			who = fmt.Sprintf("op %d ", f.Op.ID)
		}
		lines = append(lines, fmt.Sprintf("=> %s: %s%s", f.Kind, who, f.Why))
	}
	if out.Undecided != "" {
		lines = append(lines, "=> undecided: "+out.Undecided)
	}
	return lines
}

// WHITEWATER_UPDATE=1 rewrites the expectations: read the difference.
func TestOrders(t *testing.T) {
	const file = "testdata/orders.txt"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	head, rest, _ := strings.Cut(string(data), "== ")
	all := head
	for _, text := range strings.Split(rest, "\n== ") {
		title, body, _ := strings.Cut(text, "\n")
		var lines []string
		for _, line := range strings.Split(strings.TrimRight(body, "\n"), "\n") {
			if !strings.HasPrefix(line, "=> ") {
				lines = append(lines, line)
			}
		}
		h, err := history.ParseHistory(strings.Join(lines, "\n"))
		if err != nil {
			t.Fatalf("%s: %v", title, err)
		}
		out := certify(h)
		if out.Certified() {
			if err := verify(h, out.steps); err != nil {
				t.Errorf("%s: %v", title, err)
			}
		}
		said := strings.TrimRight(strings.Join(lines, "\n"), "\n") + "\n" + strings.Join(order(out), "\n")
		all += "== " + title + "\n" + said + "\n\n"
		if want := strings.TrimRight(body, "\n"); said != want && !tier.Updating() {
			t.Errorf("%s\ngot:\n%s\nwant:\n%s", title, said, want)
		}
	}
	if tier.Updating() {
		if err := os.WriteFile(file, []byte(strings.TrimRight(all, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
