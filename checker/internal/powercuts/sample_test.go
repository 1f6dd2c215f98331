package powercuts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func parse(t *testing.T, text string) *history.History {
	h, err := history.ParseHistory(text)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestPromises(t *testing.T) {
	const writes = "p1 n1 [1s 2s] put x old -> ok\np1 n1 [3s 4s] put x new -> ok\n"
	for more, want := range map[string]string{ // after a power cut at 6 s
		"":                                     "new",
		"p2 n1 [1s 3s] put x a -> ok":          "new a",
		"p2 n1 [5s 7s] put x a -> ok":          "new a",
		"p2 n1 [7s 8s] put x a -> ok":          "new",
		"p2 n1 [0s 1s] put x a -> unknown":     "new a",
		"p2 n1 [4500ms 5s] put x a -> fail":    "new",
		"p2 n1 [5s 7s] put x a -> fail":        "new a",
		"p2 n1 [4500ms 5s] put x a -> ok":      "a",
		"p2 n1 [0s 1s] delete x -> ok":         "new",
		"p2 n1 [5s 7s] delete x -> ok":         "new absent",
		"p2 n1 [0s 1s] put x a lease=7 -> ok":  "no promise",
		"p2 n1 [4500ms 5s] cas x new a -> ok":  "a",
		"p2 n1 [5s 7s] cas x new a -> unknown": "new a",
	} {
		got := []string{"no promise"}
		for _, p := range Promises(parse(t, writes+more), 6*time.Second, 9) {
			got = slices.DeleteFunc([]string{"old", "new", "a", "absent"}, func(value string) bool { return !p.Kept(value != "absent", value) })
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", more, got, want)
		}
	}
}

// Among a thousand writes, the one that a majority didn't sync comes first, and the only rename is tried, too.
func TestSample(t *testing.T) {
	var text strings.Builder
	var steps []FileStep
	text.WriteString("meta nodes=(n1 n2 n3)\n")
	for i := range 1000 {
		at := time.Duration(i) * time.Second
		fmt.Fprintf(&text, "p1 n1 [%v %v] put x %d -> ok\n", at, at+2*time.Millisecond, i)
		steps = append(steps, FileStep{at + time.Millisecond, "n1", true, fmt.Sprint("sync log-", i)})
		if i != 300 {
			steps = append(steps, FileStep{at + time.Millisecond, "n2", true, fmt.Sprint("sync log-", i)})
		}
		if i == 700 {
			steps = append(steps, FileStep{at + 5*time.Millisecond, "n3", false, "rename snapshot"})
		}
	}
	chosen := Sample(parse(t, text.String()), steps, 12, rand.New(rand.NewPCG(1, 2)))
	var got []string
	for _, m := range chosen[:4] {
		got = append(got, fmt.Sprint(m.At, " torn=", m.Torn, " op ", m.Last.ID))
	}
	want := []string{"5m0.002s torn=false op 300", "16m39.002s torn=false op 999", "11m40.005s torn=true op 700", "11m41.002s torn=false op 701"}
	if len(chosen) != 12 || !slices.Equal(got, want) {
		t.Errorf("got %d moments: %q", len(chosen), got)
	}
}
