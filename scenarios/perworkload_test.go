package scenarios

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestValuesOfSingleWorkloads(t *testing.T) {
	names := Names{Workloads: []string{"reads", "puts", "ranges"}}
	for field, want := range map[string]string{
		"rate: reads=0, puts=3k/m":       "rate: puts=50/s,reads=0\n",
		"rate: { reads: 0, puts: 50/s }": "rate: puts=50/s,reads=0\n",
		"rate: puts=50/s,2000":           "rate: 2000/s,puts=50/s\n",
		"clients: reads=2n..90":          "clients: 4n..4000,reads=2n..90\n",
		"rate: raeds=0":                  `unknown workload "raeds" in rate (did you mean "reads"?)`,
		"rate: ranges=0":                 "ranges isn't one of the load's workloads",
		"rate: { puts: fast }":           `rate: puts: "fast" is not a rate`,
		"rate: puts=1,puts=2":            "puts has two rates",
		"rate: 1,2,puts=3":               "only one rate can be without",
		"rate: puts=":                    "expected WORKLOAD=RATE",
		"clients: puts=0":                "puts=0: at least one client is needed",
		"clients: puts=4n..5":            "starts with 12 clients, which is above its limit",
	} {
		s, err := Parse("s.yaml", []byte("version: 1\nload:\n  workload: [reads, puts]\n  "+field), names)
		if err != nil {
			if !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "s.yaml:4") {
				t.Errorf("%s: %v", field, err)
			}
			continue
		}
		again, err := Parse("s.yaml", s.YAML(), names)
		if !strings.Contains(string(s.YAML()), want) || err != nil || !reflect.DeepEqual(again.Load.OwnRates, s.Load.OwnRates) {
			t.Errorf("%s is written as\n%s%v", field, s.YAML(), err)
		}
	}
}

// The commas of an axis mean the same in a flag and in a file.
func TestAxesWithValuesOfSingleWorkloads(t *testing.T) {
	show := func(m *Matrix, err error) string {
		if err != nil {
			return err.Error()
		}
		var values []string
		for _, value := range m.Axes[0].Values {
			values = append(values, value.Text)
		}
		return fmt.Sprintf("%q", values)
	}
	inFile := func(list string) string {
		return show(ParseMatrix("m.yaml", []byte("scenarios: [calm]\naxes:\n  load.rate: ["+list+"]"), Names{}))
	}
	for list, want := range map[string]string{
		"100,200":                       `["100" "200"]`,
		"puts=5,puts=9":                 `["puts=5" "puts=9"]`,
		"reads=0,puts=5":                `["reads=0,puts=5"]`,
		"reads=0,puts=5,reads=0,puts=9": `["reads=0,puts=5" "reads=0,puts=9"]`,
		"100,puts=5,200,puts=5":         `["100,puts=5" "200,puts=5"]`,
		"reads=0,puts=5,puts=9":         "don't name the same workloads",
	} {
		m := &Matrix{}
		inFlag := show(m, m.SetAxis("load.rate", strings.Split(list, ","), Names{}))
		if !strings.Contains(inFlag, want) || !strings.Contains(inFile(list), want) {
			t.Errorf("%s: %s in a flag, and %s in a file; want %s", list, inFlag, inFile(list), want)
		}
	}
	if got, want := inFile(`100, "reads=0,puts=5", { puts: 9 }`), `["100" "reads=0,puts=5" "puts=9"]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
