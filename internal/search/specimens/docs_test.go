package specimens

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
)

// The table of bugs is made from internal/findings/known. WHITEWATER_UPDATE=1 writes it again.
func TestFoundPage(t *testing.T) {
	tier.UpToDate(t, "../../../docs/FOUND.md", "bugs", bugTable())
}

// The table names the first release with the fix on each branch, even if searches run a later one.
func TestTableReleases(t *testing.T) {
	table := bugTable()
	for id, want := range map[string]string{
		"15656":               "3.4.0–3.4.25, 3.5.0–3.5.8 | 3.4.26, 3.5.9",
		"14891":               "3.5.6 | 3.5.7",
		"18667":               "3.4.0–3.4.x, 3.5.0–3.5.x, 3.6.0–3.6.x | 3.7.0 (no fix for 3.4, 3.5, 3.6)",
		"GHSA-xg4h-6gfc-h4m8": "3.4.0–3.4.x, 3.5.0–3.5.32, 3.6.0–3.6.13, 3.7.0 | 3.5.33, 3.6.14, 3.7.1 (no fix for 3.4)",
		"22376":               "3.4.34–3.4.x, 3.5.16–3.5.x, 3.6.0 and later | open",
	} {
		b, _ := known.Find(id)
		if !strings.Contains(table, b.Title+" | "+want+" |\n") {
			t.Errorf("%s: no %q in\n%s", id, want, table)
		}
	}
}

// bugTable has a row for each known bug, with the releases that have it and those that fix it.
func bugTable() string {
	out := new(strings.Builder)
	fmt.Fprintln(out, "| bug | what goes wrong | affected | fixed in |")
	fmt.Fprintln(out, "|---|---|---|---|")
	for _, b := range known.Reported() {
		fmt.Fprintf(out, "| [%s](%s) | %s | %s | %s |\n", b.ID(), b.URL(), b.Title, affected(b), fixedIn(b))
	}
	return out.String()
}

// affected lists the releases that have a bug, branch by branch.
func affected(b *known.Bug) string {
	var ranges []string
	for _, at := range b.Affected {
		first := fmt.Sprintf("%s.%d", at.Minor, at.First)
		switch at.Fixed {
		case 0:
			ranges = append(ranges, fmt.Sprintf("%s–%s.x", first, at.Minor))
		case at.First + 1:
			ranges = append(ranges, first)
		default:
			ranges = append(ranges, fmt.Sprintf("%s–%s.%d", first, at.Minor, at.Fixed-1))
		}
	}
	if b.Open() {
		ranges = append(ranges, b.Since+".0 and later")
	}
	return strings.Join(ranges, ", ")
}

// fixedIn lists the first release with the fix on each branch, and the branches that have no fix. People plan upgrades by this column, so
// it doesn't use the specimen's good release, which can be much later than the fix.
func fixedIn(b *known.Bug) string {
	if b.Open() {
		return "open"
	}
	var fixes, unfixed []string
	for _, at := range b.Affected {
		if at.Fixed == 0 {
			unfixed = append(unfixed, at.Minor)
		} else {
			fixes = append(fixes, fmt.Sprintf("%s.%d", at.Minor, at.Fixed))
		}
	}
	if len(unfixed) == 0 {
		return strings.Join(fixes, ", ")
	}
	if newest := b.Affected[len(b.Affected)-1]; newest.Fixed == 0 {
		fixes = append(fixes, b.FixedFor(fmt.Sprintf("%s.%d", newest.Minor, newest.First)))
	}
	return fmt.Sprintf("%s (no fix for %s)", strings.Join(fixes, ", "), strings.Join(unfixed, ", "))
}
