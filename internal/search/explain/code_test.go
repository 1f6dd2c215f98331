package explain

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
)

// codeOfStore returns a program whose functions each have two blocks.
func codeOfStore(t *testing.T) *coverage.Code {
	code, err := coverage.Parse(strings.NewReader(`
		{"package":1,"number":0,"file":"kv/store.go","name":"serve","blocks":[[1,1,2,1,1],[2,1,3,1,1]]}
		{"package":1,"number":1,"file":"kv/store.go","name":"*log.truncate","blocks":[[4,1,5,1,1],[5,1,6,1,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	code.Source = func(string) []string { return strings.Fields("one two three four five six") }
	return code
}

// countersOf returns those of a run of that program. The second block of serve runs by chance, and that of truncate if it is asked for.
func countersOf(rng *rand.Rand, truncates bool) []byte {
	words := []uint32{2, 1, 0, 1, rng.Uint32N(2), 2, 1, 1, 1, 0}
	if truncates {
		words[len(words)-1] = 1
	}
	counters, _ := binary.Append(nil, binary.LittleEndian, words)
	return counters
}

func aboutCode(c cause.Claim) bool { return c.Kind == cause.Code }

func TestNamesTheCodeThatGoesWithTheViolation(t *testing.T) {
	e := world{chance: always(.2), code: codeOfStore(t), marked: true}.explain(t)
	text := e.Cause.Text()
	if !strings.Contains(text, "reach kv.(*log).truncate (kv/store.go:5)") || !strings.Contains(text, ">    5  five") || strings.Contains(text, "serve") {
		t.Errorf("got\n%s", text)
	}
}

func TestNamesNoCodeThatOnlyRunsByChance(t *testing.T) {
	tier.Slow(t, "it explains many violations")
	for salt := range uint64(5) {
		if e := (world{chance: always(.2), code: codeOfStore(t), salt: salt}).explain(t); slices.ContainsFunc(e.Cause.Claims, aboutCode) {
			t.Errorf("got\n%s", e.Cause.Text())
		}
	}
}

func TestRunsThatTakeLongerWithTheViolationAreNotCompared(t *testing.T) {
	for length, want := range map[time.Duration]int{5 * time.Second: 1, 15 * time.Second: 0} {
		runs := slices.Repeat([]footprint{{[]int{0, 3}, true, length}, {[]int{0}, false, 5 * time.Second}}, 10)
		if found := (&inquiry{Question: Question{Code: codeOfStore(t)}}).markers(runs, experiment.Significance); len(found) != want {
			t.Errorf("with runs of %v, got %v", length, found)
		}
	}
}
