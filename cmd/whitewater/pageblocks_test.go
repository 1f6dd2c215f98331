package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/exchange/exchangetest"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// userPages returns the paths of all pages for users.
func userPages(t *testing.T) (pages []string) {
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/guides/*.md", "docs/reference/*.md", "examples/*/README.md"} {
		found, err := filepath.Glob("../../" + pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		pages = append(pages, found...)
	}
	return pages
}

func isGuide(page string) bool { return filepath.Base(filepath.Dir(page)) == "guides" }

// Every fenced block of the users' pages, and every command in their text, is parsed by the code that would read it. Nothing is run: the
// slow tier does that in TestCommandsOfThePages, TestScenariosOfThePages, and TestGuides.
func TestExamplesOfThePages(t *testing.T) {
	t.Parallel()
	blocks := 0
	for _, page := range userPages(t) {
		data, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		text, name := string(data), strings.TrimPrefix(page, "../../")
		found := fenced.FindAllStringSubmatchIndex(text, -1)
		if strings.Count(text, "```") != 2*len(found) {
			t.Errorf("%s has a fence that begins or ends no block", name)
		}
		for _, at := range found {
			blocks++
			language, body := text[at[2]:at[3]], text[at[4]:at[5]]
			if language == "diff" && isGuide(page) { // TestGuides applies it
				continue
			}
			if err := checkBlock(t, language, body); err != nil {
				t.Errorf("%s:%d: %v", name, 1+strings.Count(text[:at[0]], "\n"), err)
			}
		}
		for _, m := range inlineCode.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
			if _, err := parseCommand(m[1]); err != nil {
				t.Errorf("%s: %s: %v", name, m[1], err)
			}
		}
	}
	if blocks < 150 {
		t.Errorf("only %d blocks were found", blocks)
	}
}

// Each kind of block is refused if it has a mistake, and so is a block of no known kind.
func TestWrongExamplesAreNoticed(t *testing.T) {
	t.Parallel()
	for _, block := range []struct{ language, body, want string }{
		{"sh", "whitewater rnu", "rnu"},
		{"console", "$ whitewater run \\\n  --nodez 3", "nodez"},
		{"", "whitewater run no-such-scenario", "no-such-scenario"},
		{"", "whitewater run --fault 'at 5s for 1s kill n2 on Snap'", "expected FAULT"},
		{"", "whitewater run --claim 'read.p999x < 1s'", "p999x"},
		{"", "whitewater replay RUN --binry x", "binry"},
		{"", "at 1s for 1s kil n2", "kil"},
		{"", "api: htp", "htp"},
		{"text", "p1 n1 [1ms 2ms] putt x 1 -> ok", "putt"},
		{"json", `{"type":`, "JSON"},
		{"jsonl", `{"type":"okay"}`, "okay"},
		{"go", "func f( {}", "expected"},
		{"toml", "a = 1", "toml"},
		{"yaml", "colour: red", "no known kind"},
		{"yaml", "- colour: red", "no known kind"},
		{"yaml", "faults: { at: [at 5s for 1s kill n2 on Snap] }", "must have fields"},
		{"yaml", "faults: { script: [explode F1] }", "explode"},
		{"yaml", "version: 1\nhunt: { wieght: 2 }", "wieght"},
		{"yaml", "version: 1\nscenarios: [calm]\naxes: { target.nodez: [3] }", "nodez"},
		{"yaml", "status: { send: GET /status, ledaer: x }", "ledaer"},
		{"yaml", "remove-member: DELETE /members/{address.gossip}", "gossip"},
		{"yaml", "hosts: [{ adress: a }]", "adress"},
		{"yaml", "- { title: Lost write, raeson: x }", "raeson"},
		{"yaml", "- { apiGroups: [apps], verb: [create] }", "verb"},
		{"yaml", "jobs: { a: { steps: [{ uses: your-org/whitewater@main, with: { senario: calm } }] } }", "senario"},
		{"yaml", "jobs: { a: { steps: [{ uses: your-org/whitewater@main, with: { args: --sed 1 } }] } }", "sed"},
		{"yaml", "a: { script: [whitewater run --junti x] }", "junti"},
	} {
		if err := checkBlock(t, block.language, block.body+"\n"); err == nil || !strings.Contains(err.Error(), block.want) {
			t.Errorf("%s: got the error %v, want one about %q", block.body, err, block.want)
		}
	}
}

var (
	beginsLikeYAML     = regexp.MustCompile(`^[a-z-]+: `)
	beginsLikeHistory  = regexp.MustCompile(`^p\d+ n\d+ \[`)
	beginsLikeSchedule = regexp.MustCompile(`^at \S+ for `)
)

// checkBlock parses a fenced block. One without a language is recognized by its beginning. It may also be sample output, or commands of
// other tools, in which there is nothing to parse.
func checkBlock(t *testing.T, language, body string) (err error) {
	isPlain := slices.Contains([]string{"", "text", "sh", "console"}, language)
	switch {
	case language == "yaml", isPlain && beginsLikeYAML.MatchString(body):
		err = checkYAML(t, body)
	case language == "history":
		_, err = history.ParseHistory(body)
	case isPlain && beginsLikeHistory.MatchString(body):
		operations, _, _ := strings.Cut(body, "│") // a drawing may explain the line above it
		_, err = history.ParseHistory(operations)
	case isPlain && beginsLikeSchedule.MatchString(body):
		_, err = nemesis.ParseSchedule(body)
	case isPlain:
		err = checkCommands(body)
	case language == "json":
		err = checkJSON(body)
	case language == "jsonl":
		_, err = history.NewDecoder(strings.NewReader(body)).Next() // the tests of package history compare every line
	case language == "go":
		_, err = parser.ParseFile(token.NewFileSet(), "example.go", "package example\n"+body, 0)
	default:
		err = fmt.Errorf("no test knows the language %q", language)
	}
	return err
}

// commandInScript matches a call of Whitewater at the beginning of a line, after a prompt, or within another command.
var commandInScript = regexp.MustCompile(`(?m)(?:^ *|^\$ |\$\(|&& | -- )(whitewater [a-z-].*)$`)

// checkCommands parses the calls of Whitewater in a shell script, or in a sample of a terminal.
func checkCommands(script string) (wrong error) {
	for _, m := range commandInScript.FindAllStringSubmatch(strings.ReplaceAll(script, "\\\n", " "), -1) {
		if _, err := parseCommand(m[1]); err != nil {
			wrong = errors.Join(wrong, fmt.Errorf("%s: %w", m[1], err))
		}
	}
	return wrong
}

// checkJSON checks that each line is a JSON value. If the lines have processes, they must also be a history of another tool.
func checkJSON(body string) error {
	for line := range strings.Lines(strings.TrimSpace(body)) {
		if !json.Valid([]byte(line)) {
			return fmt.Errorf("invalid JSON: %s", line)
		}
	}
	if !strings.Contains(body, `"process":`) {
		return nil
	}
	_, _, err := exchangetest.Load([]byte(body), exchange.Options{})
	return err
}
