package members

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// readLines reads some lines as a member's log.
func readLines(t *testing.T, m *Member, r Reading, lines ...string) (e history.Evidence) {
	t.Helper()
	m.Dir, r.Name = t.TempDir(), "log"
	if err := os.WriteFile(filepath.Join(m.Dir, r.Name), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	m.ReadLog(r, &e)
	return e
}

// A panic keeps its top frames, and has the time of the last timestamp.
func TestReadLogKeepsTheStack(t *testing.T) {
	e := readLines(t, &Member{}, Reading{Epoch: time.Unix(1795687200, 0), Skew: time.Second},
		`{"level":"info","ts":1795687203.5,"msg":"ready"}`,
		"panic: boom", "", "goroutine 1 [running]:", "main.apply()", "\tkv/main.go:3 +0x1",
		"goroutine 2 [select]:", "main.wait()", "\tkv/main.go:9 +0x1",
		"time=2026-11-26T10:00:05Z level=fatal msg=stopped", "time=2026-11-26T10:00:06Z level=info msg=ready")
	want := []history.LogLine{
		{At: 2500 * time.Millisecond, Class: "panic", Line: "panic: boom", No: 2, Undated: true,
			Stack: "goroutine 1 [running]:\nmain.apply()\n\tkv/main.go:3 +0x1"},
		{At: 4 * time.Second, Class: "fatal", Line: "time=2026-11-26T10:00:05Z level=fatal msg=stopped", No: 10},
	}
	if !slices.Equal(e.Crashes, want) {
		t.Errorf("got %+v", e.Crashes)
	}
}

func TestADataRaceEndsWithItsFrame(t *testing.T) {
	e := readLines(t, &Member{}, Reading{}, "==================", "WARNING: DATA RACE", "Read by goroutine 1:", "  main.get()", "      kv/main.go:3", "",
		"Previous write by goroutine 2:", "  main.put()", "      kv/main.go:9", "==================", "served a request")
	if len(e.Crashes) != 1 || e.Crashes[0].Class != "race" || !strings.HasSuffix(e.Crashes[0].Stack, "kv/main.go:9") {
		t.Errorf("got %+v", e.Crashes)
	}
}

func TestReadLogLimits(t *testing.T) {
	e := readLines(t, &Member{}, Reading{}, slices.Repeat([]string{"panic: " + strings.Repeat("x", 3*lineBytes)}, maxCrashes+7)...)
	if len(e.Crashes) != maxCrashes || len(e.Crashes[0].Line) != lineBytes {
		t.Errorf("%d lines of %d bytes", len(e.Crashes), len(e.Crashes[0].Line))
	}
	if len(e.Notes) != 1 || !strings.Contains(e.Notes[0], "7 more crash lines") {
		t.Errorf("notes %q", e.Notes)
	}
	e = history.Evidence{}
	(&Member{Dir: t.TempDir()}).ReadLog(Reading{Name: "log"}, &e)
	if len(e.Notes) != 1 || !strings.Contains(e.Notes[0], "no such file") {
		t.Errorf("notes %q", e.Notes)
	}
}

type writtenLog []string

func (l writtenLog) Tail(lines int) []string { return l[max(0, len(l)-lines):] }

// A member's date is wrong from second 2 to second 6. It logs in some seconds, and every line gets its true time.
func TestWrongDatesAreCorrected(t *testing.T) {
	for _, c := range []struct {
		name    string
		jump    time.Duration
		rate    float64
		seconds []int
	}{
		{"yesterday", -24 * time.Hour, 1, []int{1, 3, 5, 7}},
		{"tomorrow, from the first line on", 24 * time.Hour, 1, []int{3, 7}},
		{"slow", 0, .25, []int{1, 3, 5, 7}},
		{"a thousand times as fast", 0, 1000, []int{1, 3, 5, 7}},
		{"fast, so that seconds 4 and 10 show the same date", 0, 4, []int{1, 4, 9, 10}},
		{"fast, and the log never goes back", 0, 4, []int{1, 3, 9}},
		{"fast, and nothing is logged during the fault", 0, 4, []int{1, 9}},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var m Member
				var log writtenLog
				epoch := time.Now()
				for second := range 12 {
					date := time.Now()
					switch {
					case second == 2:
						m.date.shift(log, 0, 1)
						m.date.shift(log, c.jump, c.rate)
					case second == 6:
						m.date.restore(log)
					case second > 2 && second < 6:
						date = epoch.Add(2*time.Second + c.jump + time.Duration(float64(second-2)*c.rate*float64(time.Second)))
					}
					if slices.Contains(c.seconds, second) {
						log = append(log, fmt.Sprintf(`{"ts":%q}`, date.Format(time.RFC3339Nano)))
					}
					time.Sleep(time.Second)
				}
				var got []int
				readLines(t, &m, Reading{Epoch: epoch, Each: func(at time.Duration, _ string) { got = append(got, int(at/time.Second)) }}, log...)
				if !slices.Equal(got, c.seconds) {
					t.Errorf("got %v, want %v", got, c.seconds)
				}
			})
		})
	}
}
