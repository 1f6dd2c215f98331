package units

import (
	"math"
	"math/rand/v2"
	"testing"
)

// Whatever a report shows can be pasted into a claim.
func TestQuantitiesRoundTrip(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		large := math.Round(math.Pow(10, 8*rng.Float64()))
		for unit, value := range map[Unit]float64{Time: large / 1e6, PerSecond: large / 100, Share: 1 / large, Bytes: large, Number: large} {
			text := Quantity{Unit: unit, Value: value}.String()
			if got, err := unit.Parse(text); err != nil || math.Abs(got/value-1) > .051 {
				t.Fatalf("%v %s is shown as %q, and read as %v: %v", value, unit, text, got, err)
			}
		}
	}
}

func TestBadQuantities(t *testing.T) {
	for _, unit := range []Unit{Time, PerSecond, Share, Bytes, Number} {
		for _, text := range []string{"", "k", "-1", "NaN", "1,5", "1,5000", "1 2", "1 .5", "1e999", "0x10", "2kk/s", "1.2.3"} {
			if got, err := unit.Parse(text); err == nil {
				t.Errorf("%q was read as %v %s", text, got, unit)
			}
		}
	}
}

func TestShowShare(t *testing.T) {
	for share, want := range map[float64]string{0: "0 %", 1: "100 %", .283: "28 %", .9995: "99.95 %", .999996: "99.9996 %", 1e-7: "0.00001 %"} {
		if got := ShowShare(share); got != want {
			t.Errorf("%v: got %s, want %s", share, got, want)
		}
	}
}
