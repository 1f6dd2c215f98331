package scenarios_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestYCSBFilesAsPeopleSaveThem(t *testing.T) {
	const clean = "# Short ranges\nrecordcount=500\noperationcount=200\nworkload=site.ycsb.workloads.CoreWorkload\n\n" +
		"readallfields=true\ninsertorder=hashed\ntable=usertable\netcd.endpoints=localhost:2379\nthreadcount=4\nfieldcount=2\n" +
		"readproportion=0\nupdateproportion=0\nscanproportion=0.95\ninsertproportion=0.05\n" +
		"requestdistribution=zipfian\nmaxscanlength=100\n"
	for name, text := range map[string]string{
		"clean":     clean,
		"Windows":   "\ufeff" + strings.ReplaceAll(clean, "\n", " \r\n"),
		"UTF-16":    "\xff\xfe" + strings.Join(strings.Split(clean, ""), "\x00") + "\x00",
		"Latin-1":   "! caf\xe9\n" + clean,
		"capitals":  strings.ToUpper(clean),
		"colons":    strings.ReplaceAll(clean, "=", " : "),
		"spaces":    strings.ReplaceAll(clean, "=", "\t"),
		"continued": strings.ReplaceAll(clean, "=", "=\\\n   "),
		"repeated":  "recordcount=7\n" + strings.TrimSpace(clean) + " # keys",
	} {
		s, err := scenarios.Parse("workloade", []byte(text), scenarios.Names{})
		if err == nil { // as a run stores it
			s, err = scenarios.Parse("scenario.yaml", s.YAML(), scenarios.Names{})
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		l := s.Load
		got := fmt.Sprintln(s.Name, l.Mix, l.Keys.KeySpace, int(l.Keys.ValSize), l.Keys.Distribution, l.Limit, l.Total, l.Clients.N)
		if want := "workloade map[insert:500 scan:9500] 500 200 zipf 100 200 4\n"; got != want {
			t.Errorf("%s: got %swant %s", name, got, want)
		}
	}
}

func TestFilesThatWouldBeMisread(t *testing.T) {
	for text, want := range map[string]error{
		"# Short ranges\rrecordcount=500\r":                      plaintext.ErrLoneCR,
		"recordcount=500\n# Short ranges\rreadproportion=1\n":    plaintext.ErrLoneCR,
		strings.Join(strings.Split("recordcount=5", ""), "\x00"): plaintext.ErrEncoding,
		strings.Join(strings.Split("version: 1", ""), "\x00"):    plaintext.ErrEncoding,
	} {
		if _, err := scenarios.Parse("file", []byte(text), scenarios.Names{}); err == nil || !strings.Contains(err.Error(), want.Error()) {
			t.Errorf("%q: got %v, want %v", text, err, want)
		}
	}
}

// YAML defines a lone CR as a line end, so there it ends a comment. No-break spaces are repaired in any encoding.
func TestYAMLFilesAsPeopleSaveThem(t *testing.T) {
	for _, text := range []string{
		"version: 1\r# a comment\rname: mine\r",
		"\xff\xfe" + strings.Join(strings.Split("version: 1\nname:\xa0mine", ""), "\x00") + "\x00",
	} {
		if s, err := scenarios.Parse("file", []byte(text), scenarios.Names{}); err != nil || s.Name != "mine" {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// The sizes are those that a server got from go-ycsb 1.0.3.
func TestYCSBLoadsAndRemarks(t *testing.T) {
	for lines, want := range map[string]string{
		"":                                   "key=33 total=200 time=0s l .*1481 bytes for a record and 149 for an update$",
		"writeallfields=true":                "1481 for an update$",
		"keyprefix=0123456789\ntable=t":      "key=31 ",
		"insertorder=ordered\nzeropadding=8": "key=22 .*insertorder",
		"etcd.serializable_reads=true":       "time=0s s ",
		"maxexecutiontime=5\ntarget=200":     "total=200 time=5s",
		"maxexecutiontime=5\ntarget=10":      "total=0 time=5s .*operationcount had no effect",
		"batch.size=10":                      "these properties of w had no effect: batch.size$",
	} {
		s, err := scenarios.Parse("w", []byte("operationcount=200\n"+lines), scenarios.Names{})
		if err != nil {
			t.Fatal(err)
		}
		l := s.Load
		got := fmt.Sprintf("key=%d total=%d time=%v %s %s", int(l.Keys.KeySize), l.Total, l.Duration, l.Consistency, strings.Join(s.Remarks, "; "))
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q: got %s, want %s", lines, got, want)
		}
	}
}

func TestWrongYCSBProperties(t *testing.T) {
	for line, want := range map[string]string{
		"requestdistribution=hotspot":          `w:2:21: requestdistribution: "hotspot" isn't supported; allowed: uniform, zipfian`,
		"readproportion=NaN":                   `"NaN" is not a proportion`,
		"recordcount=0":                        `"0" is not a whole number from 1`,
		"recordcuont=5":                        `did you mean "recordcount"`,
		"deleteproportion=0.1":                 `unknown property "deleteproportion"`,
		"fieldcount=2000000000":                "too large",
		"readproportion=0\nupdateproportion=0": "at least one proportion",
	} {
		_, err := scenarios.Parse("w", []byte("operationcount=1\n"+line), scenarios.Names{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}
