package chinese

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// The expected results of the checkers' tests have translations, in which only what was recorded is English.
func TestResults(t *testing.T) {
	names, err := filepath.Glob("../../../checker/testdata/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatal("no expected results: ", err)
	}
	untranslated := strings.NewReplacer(stillEnglish()...)
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		inLog := false // a member's own lines aren't translated
		for _, line := range strings.Split(string(data), "\n") {
			if inLog && row.MatchString(line) {
				continue
			}
			inLog = strings.HasSuffix(line, "] line")
			for _, text := range said(line) {
				got, ok := Translate(text)
				if !ok {
					got = text
				}
				if left := english.FindString(untranslated.Replace(recorded.ReplaceAllString(got, ""))); left != "" {
					t.Errorf("%s: %q\n\t%s\n\t%q is still English", filepath.Base(name), text, got, left)
				}
			}
		}
	}
}

// stillEnglish returns the texts that have themselves as translation, each with nothing to replace it.
func stillEnglish() (pairs []string) {
	for text, translation := range read() {
		if !strings.ContainsFunc(translation, wide) && severalWords.MatchString(text) {
			parts, _ := splitChinese(translation)
			for _, part := range parts {
				if severalWords.MatchString(part) {
					pairs = append(pairs, part, "")
				}
			}
		}
	}
	return pairs
}

var (
	english  = regexp.MustCompile(`[a-z]{2,}(?:,? [a-z]{2,})+`)
	recorded = regexp.MustCompile(`"[^"]*"|（[a-z: ]+）|exit status|no such (?:process|file)|panic: boom|put \w+|write: (?:segment is sealed|context canceled)`)
	first    = regexp.MustCompile(`^=> (?:pass|fail|unknown|skipped): (.*)`)
	second   = regexp.MustCompile(`^=>   (?:detail|explained|[^ :][^:]*): (.*?)(?: \(op [\d, ]+\))?$`)
	table    = regexp.MustCompile(`^=>     \[(.*)\] (.*)`)
	row      = regexp.MustCompile(`^=>     (?:✗|  ?) (.*)`)
	note     = regexp.MustCompile(`^=>     (?:meanwhile: )?([^ ✗].*)`)
)

// said returns the texts in a line of an expected result, as checker/cases_test.go writes it.
func said(line string) (texts []string) {
	for _, form := range []*regexp.Regexp{first, second, table, row, note} {
		if m := form.FindStringSubmatch(line); m != nil {
			for _, text := range m[1:] {
				texts = append(texts, strings.Split(text, " | ")...)
			}
			return texts
		}
	}
	return nil
}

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

// What the checkers' sources say has translations, even if no expected result has it.
func TestSources(t *testing.T) {
	var all strings.Builder
	for text := range read() {
		all.WriteString(value.ReplaceAllString(text, "%") + "\n")
	}
	err := filepath.WalkDir("../../../checker", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "/generate/") || slices.Contains(silent, entry.Name()) {
			return err
		}
		for _, text := range texts(t, path) {
			for _, part := range strings.Split(value.ReplaceAllString(text, "%"), "%") {
				if part = strings.Trim(part, " ,;:.()"); severalWords.MatchString(part) && !slices.Contains(unsaid, part) && !strings.Contains(all.String(), part) {
					t.Errorf("%s: %q has no translation; add its sentence to checks.txt", strings.TrimPrefix(path, "../../../"), part)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// unsaid are texts in the sources that no report shows.
var unsaid = []string{"exit status 0", "exit status 1", "input/output error", "permission denied", "login refused", "answered by the client", "cannot allocate memory", "out of memory", "another value",
	"not an extension", "nil pointer dereference", "too many learner members", "the check is over", "ended leases", "read went back",
	"failed to find database snapshot file", "range failed to find revision pair", "failed to find local ID in cluster members",
	"runtime error", "answered a request", "lease exists", "future revision", "segmentation fault", "bus error", "floating point exception"}

// silent are files without texts for reports: what checks prove, what is wrong with a certificate, which is a checker's mistake, and what
// checks look for in the words of others. Needs and former titles of symptoms are only shown by hunts.
var silent = []string{"catalog.go", "verify.go", "words.go", "needs.go", "snapshots.go", "stored.go"}

var (
	value        = regexp.MustCompile(`%[-+#.\d*]*[a-z]|%%|\(s\)`)
	kinds        = regexp.MustCompile(`^(?:[a-z-]+(?:: [\w, -]+)?; )*[a-z-]+: [\w, -]+(?:; [a-z-]+)*$`) // of findings, in the lists of anomalies and excuses
	severalWords = regexp.MustCompile(`[a-z]{2,}'?,? [a-z]`)
)

// texts returns the texts in a Go file, without those of errors, patterns, and pictures.
func texts(t *testing.T, path string) (all []string) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if f, ok := n.Fun.(*ast.SelectorExpr); ok && (f.Sel.Name == "Errorf" || f.Sel.Name == "MustCompile") {
				return false
			}
		case *ast.KeyValueExpr:
			key, named := n.Key.(*ast.Ident)
			return !named || key.Name != "Forms" // of known bugs: they are accepted findings, like those in a user's file
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && n.Kind == token.STRING && !strings.Contains(text, "<") && !kinds.MatchString(text) {
				all = append(all, text)
			}
		}
		return true
	})
	return all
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
