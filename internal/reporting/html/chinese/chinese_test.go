package chinese

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

var severalWords = regexp.MustCompile(`[a-z]{2,}'?,? [a-z]`)

// What was recorded stays as it is, whatever it looks like, and however long it is.
func TestRecorded(t *testing.T) {
	for text, want := range map[string]string{
		`op 1 was shown $2 twice`:                             `操作 1 两次看到 $2`,
		`op 1 was shown … twice`:                              `操作 1 两次看到 …`,
		`op 1 was shown nothing twice`:                        `操作 1 两次看到 nothing`,
		`op 1 saw a put of "a\" at revision 7" at revision 2`: `操作 1 看到修订号 2 写入 "a\" at revision 7"`,
		`n1: no hash`:                                         `n1：没有哈希`,
		`panic: runtime error`:                                "",
		`something else`:                                      "",
		strings.Repeat("key x: ", 5000):                       "",
	} {
		if got, ok := Translate(text); got != want || ok != (want != "") {
			t.Errorf("%.60q: %q, want %q", text, got, want)
		}
	}
	for _, part := range []string{"a; ", "key x: ", "n1 (term 2) from 3 s, ", "T1 wrote x, which T2 replaced by ", "op 1 saw 1, but op 2, which wrote 2, had returned 1 before it was called"} {
		began := time.Now()
		Translate(strings.Repeat(part, longest/len(part)))
		if took := time.Since(began); took > 5*time.Second { // it takes less than 0.1 s on an idle machine
			t.Errorf("%q, repeated: %v", part, took)
		}
	}
}

func TestFactsAboutValues(t *testing.T) {
	for _, text := range []string{
		"When op 7 was acknowledged: n1 had synced its value; n2 had written its value, but not synced it; n3 hadn't received its value.",
		"Op 9 was answered by n3, where that value was only seen later, at 2.000 s.",
		"At 2.112 s, a power loss dropped unsynced changes of a, b on n2.",
		`Trigger: In this scenario, the violation needs the fault "x".`,
	} {
		if got, ok := Translate(text); !ok || severalWords.MatchString(got) {
			t.Errorf("%q became %q", text, got)
		}
	}
}
