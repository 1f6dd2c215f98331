package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/exchange/exchangetest"
)

// saved writes a file below a new folder, and returns its path.
func saved(t *testing.T, name, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

// What terminals and web pages add to a history doesn't change its verdict, and a cut doesn't make up a value.
func TestHistoriesAsCopied(t *testing.T) {
	const lines = "0\t:invoke\t:write\t31\n0\t:ok\t:write\t31\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t31\n"
	const edn = "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value nil}\n"
	const json = `{"process": 0, "type": "invoke", "f": "read", "value": null}` + "\n" + `{"process": 0, "type": "ok", "f": "read", "value": null}`
	each := func(format string) (log string) {
		for line := range strings.Lines(lines) {
			log += fmt.Sprintf(format, strings.TrimSpace(line))
		}
		return log
	}
	for name, c := range map[string]struct {
		text string
		code int
	}{
		"colored log":     {each("\x1b[32mINFO\x1b[0m  \x1b[36mjepsen.util\x1b[0m - %s\x1b[m\n"), 0},
		"dated log":       {each("[2024-01-02 10:00:00] INFO jepsen.util - %s\n"), 0},
		"colored JSON":    {strings.ReplaceAll(json, `"type"`, "\x1b[34;1m\"type\"\x1b[0m"), 0},
		"spaces in lines": {strings.ReplaceAll(lines, "\t", "\u00a0"), 0},
		"spaces in EDN":   {strings.ReplaceAll(edn, " ", "\u00a0"), 0},
		"spaces in JSON":  {strings.ReplaceAll(json, " ", "\u00a0"), 0},
		"comment in EDN":  {"# a test\n" + edn, 0},
		"comment in text": {"# a test\n" + lines, 0},
		"no last newline": {strings.TrimSuffix(lines, "\n"), 0},
		"cut in a value":  {strings.TrimSuffix(lines, "1\n"), 64},
		"cut before it":   {strings.TrimSuffix(lines, "31\n"), 64},
	} {
		if code, said := judged(saved(t, "history", c.text)); code != c.code {
			t.Errorf("%s: exit code %d, want %d\n%s", name, code, c.code, said)
		}
	}
}

// Nothing in a history can control the terminal.
func TestHistoryWithEscapes(t *testing.T) {
	const text = `{"process":"@","type":"invoke","f":"write","key":"@","value":"@","node":"@"}
{"process":"@","type":"ok","f":"write","key":"@","value":"@"}
{"process":"nemesis","type":"info","f":"start-@","value":["@"]}
{"process":"log@","type":"info","f":"@"}
{"process":1,"type":"invoke","f":"read","key":"@","node":"@"}
{"process":1,"type":"fail","f":"read","key":"@","error":"@"}
{"process":1,"type":"invoke","f":"read","key":"@","node":"@"}
{"process":1,"type":"ok","f":"read","key":"@","value":null}
`
	code, said := judged(saved(t, "history.jsonl", strings.ReplaceAll(text, "@", `n\u001b[2J`)))
	if code != 1 || strings.Contains(said, "\x1b") {
		t.Errorf("exit code %d: %q", code, said)
	}
}

// Reports of etcd 3.7 have reads of keys alone and name the member. Options that aren't known don't matter if they are zero.
func TestRobustnessKeysOnly(t *testing.T) {
	const put = `{"ClientId":1,"Input":{"Type":"txn","Defragment":null,"Txn":{"OperationsOnSuccess":[{"Type":"put-operation",` +
		`"Put":{"Key":"a","Value":{"Value":"1"},"Later":0}}]}},"Call":1000,"Output":{"Txn":{"Results":[{}]},"Revision":2,"member-id":"a1f"},"Return":2000}`
	const read = `{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"a","End":"%s","KeysOnly":%v}},"Call":3000,` +
		`"Output":{"Range":{"KVs":[{"Key":"a","ModRevision":2,"Version":1}],"Count":1},"Revision":2,"member-id":"b2e"},"Return":4000}`
	for _, end := range []string{"", "z"} {
		for keysOnly, want := range map[bool]int{true: 0, false: 1} {
			file := saved(t, "client-1/operations.json", put+"\n"+fmt.Sprintf(read, end, keysOnly))
			code, said := judged(filepath.Dir(filepath.Dir(file)))
			if code != want || want == 1 && !strings.Contains(said, "at b2e") {
				t.Errorf("end %q, keys only %v: exit code %d\n%s", end, keysOnly, code, said)
			}
		}
	}
}

// A correct register that begins with 0 is never accused, although the history doesn't say how it began.
func TestRegistersThatBeganWithZero(t *testing.T) {
	violates := func(s *history.Stream) (bool, error) {
		h, err := s.Whole(t.Context())
		return err == nil && accuses(h), err
	}
	asked := 0
	for seed := range uint64(300) {
		text := tutorial(rand.New(rand.NewPCG(seed, 3)))
		h, _, err := exchangetest.Load([]byte(text), exchange.Options{Violates: violates})
		if err != nil || accuses(h) {
			t.Fatalf("seed %d: accused (%v):\n%s", seed, err, text)
		}
		empty, _, _ := exchangetest.Read([]byte(text), exchange.Dropped)
		if needed := accuses(empty); needed != (h.Meta.Incomplete != "") {
			t.Fatalf("seed %d: needs an initial value = %v, and says %q:\n%s", seed, needed, h.Meta.Incomplete, text)
		} else if needed {
			asked++
		}
	}
	if asked < 50 || asked > 250 {
		t.Errorf("%d of 300 histories ask for the initial value", asked)
	}
}

func accuses(h *history.History) bool {
	return checker.Judge(context.Background(), h, []string{"linearizable"}, checker.Limits{})[0].Verdict == checker.Fail
}

// tutorial is the history of three clients that read, write, and swap the numbers 0 to 2. Some are refused, and some get no answer.
func tutorial(rng *rand.Rand) string {
	type call struct {
		f, value, outcome string
		old, next         int
	}
	var text strings.Builder
	var open [3]*call
	register := 0
	for range 40 {
		p := rng.IntN(len(open))
		switch c := open[p]; {
		case c == nil:
			c = &call{f: []string{"read", "write", "cas"}[rng.IntN(3)], old: rng.IntN(3), next: rng.IntN(3)}
			c.value = map[string]string{"read": "nil", "write": fmt.Sprint(c.next), "cas": fmt.Sprintf("[%d %d]", c.old, c.next)}[c.f]
			fmt.Fprintf(&text, "%d :invoke :%s %s\n", p, c.f, c.value)
			open[p] = c
		case c.outcome != "":
			if rng.IntN(8) == 0 {
				c.outcome = "info"
			}
			fmt.Fprintf(&text, "%d :%s :%s %s\n", p, c.outcome, c.f, c.value)
			open[p] = nil
		case rng.IntN(8) == 0, c.f == "cas" && c.old != register:
			c.outcome = "fail"
		case c.f == "read":
			c.outcome, c.value = "ok", fmt.Sprint(register)
		default:
			c.outcome, register = "ok", c.next
		}
	}
	return text.String()
}
