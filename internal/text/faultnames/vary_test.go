package faultnames

import (
	"testing"
)

func TestVary(t *testing.T) {
	for given, want := range map[[3]string]string{
		{"loss=10%", "packets", "20%"}:           "packets loss=20%",
		{"loss", "packets", "20%"}:               "packets loss=20%",
		{"loss=10%", "one-way-loss", "loss=10%"}: "packets loss-out=10%",
		{"loss=10%", "one-way-loss", "30%"}:      "packets loss-out=30%",
		{"10ms", "delay", "20ms"}:                "delay 20ms",
		{"", "kill", ""}:                         "kill ",
	} {
		if fault, shape := Vary(given[0], given[1], given[2]); fault+" "+shape != want {
			t.Errorf("%q gives %s %s, want %s", given, fault, shape, want)
		}
	}
}
