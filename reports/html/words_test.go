package html

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/html/chinese"
	"github.com/whitewater-kv/whitewater/reports/internal/example"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The sentences of package summary have a Chinese translation.
func TestSentencesAreTranslated(t *testing.T) {
	faulty, calm := example.Run(example.Options{Seed: 1, Faults: true}), example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
	options := summary.Options{Fidelity: summary.Fidelity{GCPauseMax: time.Second, GeneratorCPU: .3, Cores: 2, FsyncP99: time.Millisecond}}
	options.Fidelity.AllCPU, options.Fidelity.Delays = 1, &delay.Record{Intervals: []delay.Interval{{To: time.Minute, Disk: time.Minute}}}
	for _, s := range []*summary.Summary{
		summary.Summarise(faulty, example.Violated(faulty), options), summary.Summarise(calm, example.Passed(calm), options),
	} {
		texts := []string{s.Story, s.Untrusted(), s.Document().Fidelity.Untrusted}
		if s.Exit == summary.ExitPass {
			texts = append(texts, s.Reason)
		} else {
			texts = append(texts, s.Omission())
		}
		for _, trust := range s.Trust {
			texts = append(texts, trust.Doc)
			texts = append(texts, trust.Name)
		}
		for _, text := range texts {
			if _, ok := chinese.Translate(text); !ok {
				t.Errorf("no translation in chinese/reports.txt: %q", text)
			}
		}
	}
}

// Every word is there in both languages, once.
func TestWords(t *testing.T) {
	known := map[string]bool{}
	for _, w := range words {
		if w.English == "" || w.Chinese == "" || known[w.Key] {
			t.Errorf("%q is there twice, or not in both languages", w.Key)
		}
		known[w.Key] = true
	}
}

// Values are translated and escaped, and a sentence without a translation stays as it is.
func TestSay(t *testing.T) {
	for text, want := range map[string]string{
		"found the expected violation: 3 checks passed": `<span data-zh="找到了预期的违反：3 项检查通过">found the expected violation: 3 checks passed</span>`,
		`worse: "<r>"`: `<span data-zh="变差：&#34;&lt;r&gt;&#34;">worse: &#34;&lt;r&gt;&#34;</span>`,
		"key <r> is 1": `key &lt;r&gt; is 1`,
	} {
		if got := string(say(text)); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
