package scenarios

import (
	"reflect"
	"strings"
	"testing"
)

func TestTiming(t *testing.T) {
	const text = `version: 1
timing:
  hold: [{ function: main.(*store).size, line: 90, skip: 1, member: n2, from: 1s, until: 2s, pause: 700ms }]
  races: true
  calm: true
  slow: [{ function: "main.(*store).put", file: store.go, line: 214, caller: main.serve, pause: 3ms }]
  branch: { at: 2s, seed: 5, late: 1ms, sync: 4ms }
  crash: { member: n2, process: 3, at: 2s, synced: "*" }
`
	s, err := Parse("timing.yaml", []byte(text), Names{})
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse("timing.yaml", s.YAML(), Names{})
	if err != nil || !reflect.DeepEqual(again.Timing, s.Timing) || s.Timing.Slow[0].Line != 214 || !s.Timing.Branch.any() {
		t.Errorf("got %+v (%v) from\n%s", again, err, s.YAML())
	}
	if strings.Contains(string(Default().YAML()), "timing") {
		t.Error("a scenario without timing must not mention it")
	}
	for timing, want := range map[string]string{
		"{ hold: [{ function: f, line: 1, pause: 1s }] }":                                   "only works with `races: true`",
		"{ races: true, hold: [{ function: f, line: 1, pause: 2m }] }":                      "at most 1m",
		"{ races: true, hold: [{ function: f, line: 1, pause: 1s, member: x }] }":           `"x" is not a member name`,
		"{ races: true, hold: [{ function: f, line: 1, pause: 1s, from: 2s, until: 1s }] }": "it must be after `from`",
		"{ slow: [{ function: f }] }":                                                       "needs `pause:`",
		"{ slow: [{ function: f, pause: 0s }] }":                                            `the pause in "f" is 0s`,
		"{ crash: { member: leader, process: 1, at: 1s } }":                                 "needs a member and the number of its process",
		"{ crash: { member: n1, process: 1 } }":                                             "changes nothing without",
		"{ late: 2h }":                                                                      "2h is too long: at most 1m",
		"{ branch: { seed: 3 } }":                                                           "needs a time above 0",
		"{ slow: [" + strings.Repeat("{ function: f, pause: 1ms },", 9) + "] }":             "has 9 places, and at most 8 are allowed",
	} {
		if _, err := Parse("timing.yaml", []byte("version: 1\ntiming: "+timing), Names{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", timing, err, want)
		}
	}
}
