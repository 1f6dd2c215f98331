package padding

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestInspectAgreesWithSwap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	for range 20_000 {
		name := strings.Repeat([]string{"n", "-", "n-"}[rng.IntN(3)], rng.IntN(70))
		size := []int{0, 14, 1020, 2044}[rng.IntN(4)] + rng.IntN(8)
		text := []byte(name + "-" + strings.Repeat("~", size))
		if rng.IntN(2) == 0 {
			text = []byte(Value([]byte(name), len(text)))
		}
		if rng.IntN(4) == 0 {
			text[rng.IntN(len(text))] = "x-~"[rng.IntN(3)]
		}
		quoted := []byte(`"` + string(text) + `"`)
		Swap(quoted)
		swapped := quoted[1 : len(quoted)-1]
		found, blanked, changed := Inspect(text)
		if changed == bytes.Equal(swapped, text) || blanked && Value(found, len(text)) != string(swapped) {
			t.Fatalf("Inspect(%q) = %q, %t, %t, but Swap makes it %q", text, found, blanked, changed, swapped)
		}
	}
}
