package nemesis_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/nemesis"
)

// Steps as text and back. The second column is the line that String returns, if it differs from the first.
func TestStepText(t *testing.T) {
	for _, tt := range [][2]string{
		{"at 8s for 2s kill leader"},
		{"at 8s for 2s partition leader one-way"},
		{"at 1m30s for 500ms partition majority-minority"},
		{"at 0s for 2s delay n2 200ms"},
		{"at 3s for 1s move-leader"},
		{"  at 90s  for 2000ms kill   all ", "at 1m30s for 2s kill all"},
	} {
		want := tt[1]
		if want == "" {
			want = tt[0]
		}
		s, err := nemesis.ParseStep(tt[0])
		if err != nil || s.String() != want {
			t.Errorf("%q: %q, %v; want %q", tt[0], s, err, want)
		}
	}
}

func TestFaultFlag(t *testing.T) {
	for flag, want := range map[string]string{
		"kill:leader@20s+4s":                 "at 20s for 4s kill leader keep-load",
		"kill:n1,n3:provoke@20s":             "at 20s for 3s kill n1,n3",
		"kill:leader@20s":                    "at 20s for 3s kill leader keep-load",
		"pause@1.5s+2s":                      "at 1.5s for 2s pause keep-load",
		"partition:majority-minority@20s+4s": "at 20s for 4s partition majority-minority keep-load",
		"partition:leader:one-way@20s+4s":    "at 20s for 4s partition leader one-way keep-load",
		"clients:n2:replies@5s+1s":           "at 5s for 1s clients n2 replies keep-load",
	} {
		s, err := nemesis.ParseFaultFlag(flag)
		if err != nil || s.String() != want {
			t.Errorf("%q: %q, %v; want %q", flag, s, err, want)
		}
	}
}

// Errors name the mistake and what is allowed.
func TestStepErrors(t *testing.T) {
	for text, want := range map[string]string{
		"kill leader":                       `expected "at TIME for TIME FAULT [TARGET] [SHAPE]"`,
		"at 8 for 2s kill leader":           `"8" is not a time since the start, such as 20s`,
		"at -8s for 2s kill leader":         `"-8s" is not a time`,
		"at 8s for 0s kill leader":          `"0s" is not a duration, such as 4s`,
		"at 8s for 2s kil leader":           `unknown fault "kil" (did you mean "kill"?); allowed: kill, stop, `,
		"at 8s for 2s kill boss":            `unknown target "boss"; allowed: leader,`,
		"at 8s for 2s kill leader one-way":  `unknown target "one-way"`,
		"at 8s for 2s partition leader odd": `"odd" is neither a target nor a variant of the fault partition; allowed variants: isolate,`,
		"at 8s for 2s partition bridge one": `"one" is neither a target nor a variant`,
		"at 8s for 2s partition p2":         `partition can't target p2, which has no links between members; proxies support kill, stop, restart, rolling-restart, crash-loop, pause, duty, clients`,
		"at 8s for 2s kill n0":              `unknown target "n0"`,
	} {
		if s, err := nemesis.ParseStep(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %q", text, s, err, want)
		}
	}
	for text, want := range map[string]string{
		"kill":                     "expected FAULT[:TARGET][:SHAPE]@TIME[+TIME]",
		"kill:a:b:c@1s":            "expected FAULT[:TARGET][:SHAPE]@TIME[+TIME]",
		"kill:leader@soon":         `fault "kill:leader@soon": "soon" is not a time`,
		"kill:leader@1s+":          `"" is not a duration`,
		"partition:nowhere@1s+1s":  `"nowhere" is neither a target nor a variant`,
		"partition:isolate:n1@1s+": `"" is not a duration`,
	} {
		if s, err := nemesis.ParseFaultFlag(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %q", text, s, err, want)
		}
	}
}

// What parses is written in a form that parses to the same step.
func FuzzStep(f *testing.F) {
	f.Add("at 8s for 2s kill leader")
	f.Add("at 1h for 1ns partition n12 one-way-in")
	f.Add("at .5s for 1us clients replies")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := nemesis.ParseStep(text)
		if err != nil {
			return
		}
		if again, err := nemesis.ParseStep(s.String()); err != nil || again != s {
			t.Errorf("%q is %+v, written %q, which is %+v, %v", text, s, s.String(), again, err)
		}
	})
}

func TestScheduleText(t *testing.T) {
	const want = "at 2s for 3s pause leader\nat 8s for 2s partition leader one-way\n"
	s, err := nemesis.ParseSchedule("# two faults\n\nat 8s for 2s partition leader one-way\nat 2s for 3s pause leader # early\n")
	if err != nil || s.String() != want {
		t.Errorf("got %v\n%s\nwant\n%s", err, s, want)
	}
	_, err = nemesis.ParseSchedule("at 1s for 1s kill\n\nkill\nat 1s for 1s kill boss")
	if err == nil || !strings.HasPrefix(err.Error(), `line 3: step "kill": expected`) || !strings.Contains(err.Error(), "\nline 4: ") {
		t.Errorf("%v; want lines 3 and 4 named", err)
	}
}

// Overlapping faults are rejected if they would interfere with each other.
func TestScheduleOverlaps(t *testing.T) {
	for _, tt := range []struct{ a, b, want string }{
		{"at 1s for 2s kill leader", "at 3s for 2s kill leader", ""}, // one after the other
		{"at 1s for 4s kill leader", "at 3s for 2s kill leader", ""}, // the next leader
		{"at 1s for 4s kill leader", "at 3s for 2s pause follower", ""},
		{"at 1s for 4s pause n1", "at 3s for 2s kill n2", ""},
		{"at 1s for 4s pause n1", "at 3s for 2s kill n1", "the same node"},
		{"at 1s for 4s pause n1", "at 3s for 2s kill leader", ""},
		{"at 1s for 4s pause leader", "at 3s for 2s kill n1", "the same node"},
		{"at 1s for 4s pause one", "at 3s for 2s kill all", "the same node"},
		{"at 1s for 4s partition leader", "at 3s for 2s kill leader", ""},
		{"at 1s for 4s partition n1", "at 3s for 2s partition n2", "healing one would heal the other"},
		{"at 1s for 4s delay", "at 3s for 2s partition n2", "healing one would heal the other"},
		{"at 1s for 4s grey-leader", "at 3s for 2s partition n2", "healing one would heal the other"},
		{"at 1s for 4s clients n1", "at 3s for 2s partition n1", ""},
		{"at 1s for 4s clients n1", "at 3s for 2s clients n2 replies", ""},
		{"at 1s for 4s clients leader", "at 3s for 2s clients leader", "links to clients of the same node"},
		{"at 1s for 4s compact", "at 2s for 1s kill leader", ""},
		{"at 1s for 4s duty leader", "at 3s for 2s kill leader", "the same node"}, // it may be seen to run
		{"at 1s for 4s duty n1", "at 3s for 2s kill follower", "the same node"},
		{"at 1s for 4s duty n1", "at 3s for 2s kill n2", ""},
		{"at 1s for 4s kill leader", "at 3s for 2s duty leader", ""},
	} {
		_, err := nemesis.ParseSchedule(tt.a + "\n" + tt.b)
		switch {
		case tt.want == "" && err != nil:
			t.Errorf("%s, %s: %v", tt.a, tt.b, err)
		case tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want) || !strings.Contains(err.Error(), tt.b)):
			t.Errorf("%s, %s: %v; want %q", tt.a, tt.b, err, tt.want)
		}
	}
	bad := nemesis.Schedule{{At: 2, For: 1, Fault: "kill"}, {At: 1, For: 1, Fault: "kill"}, {At: 5, For: 1, Fault: "kil"}, {At: 6, Fault: "kill"}}
	err := bad.Check()
	for _, want := range []string{"in chronological order", `unknown fault "kil"`, "duration must be above 0"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v; want %q", err, want)
		}
	}
}

// A command may contain anything, also what begins a comment in a schedule.
func TestCommandInSchedule(t *testing.T) {
	want := nemesis.Schedule{{At: time.Second, For: time.Minute, Fault: nemesis.CommandFault, Target: "leader", Command: "echo \"a\" # b\nexit 1"}}
	if got, err := nemesis.ParseSchedule(want.String() + "# a comment\n"); err != nil || len(got) != 1 || got[0] != want[0] {
		t.Errorf("%s: got %v, %v", want, got, err)
	}
}
