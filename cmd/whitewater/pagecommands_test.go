package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// parseCommand checks the words of a command line without running it. complete is false if the line only names a command or a flag, or if
// the reader has to fill something in.
func parseCommand(line string) (complete bool, err error) {
	words, err := shellWords(line)
	if err != nil {
		return false, err
	}
	line = strings.Join(words, " ") // without its comment
	isTemplate := placeholder.MatchString(line)
	root := newRoot(&app{})
	cmd, rest, err := root.Find(ordinals(root, words[1:]))
	if err != nil {
		return false, err
	}
	if !cmd.HasParent() && !isTemplate {
		return false, errors.New("there is no such command")
	}
	if isTemplate {
		for _, word := range rest {
			word, _, _ = strings.Cut(word, "=")
			if name, isFlag := strings.CutPrefix(word, "--"); isFlag && name != "help" && cmd.Flag(name) == nil {
				return false, fmt.Errorf("there is no flag %s", word)
			}
		}
		return false, nil
	}
	if err := checkFlagValues(rest); err != nil {
		return false, err
	}
	err = cmd.ParseFlags(rest)
	if err != nil && len(rest) == 1 && strings.Contains(err.Error(), "needs an argument") {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	args := cmd.Flags().Args()
	err = cmd.ValidateArgs(args)
	switch {
	case len(args) == 0:
		return err == nil, nil
	case err == nil && strings.Contains(cmd.Use, "SCENARIO") && filepath.Ext(args[0]) == "":
		err = checkScenarioName(args[0])
	}
	return err == nil, err
}

// checkFlagValues parses the values that commands only parse when they run. It replaces each target file by one that exists.
func checkFlagValues(words []string) (err error) {
	for i := 1; i < len(words) && err == nil; i++ {
		switch words[i-1] {
		case "--fault":
			_, err = nemesis.ParseFaultFlag(words[i])
		case "--claim":
			if !aboutChange.MatchString(words[i]) {
				_, err = claims.Parse(words[i])
			}
		case "--target":
			if !strings.HasPrefix(words[i], "examples/") { // the reader's, as `target init` writes it
				words[i] = "examples/stores/http/target.yaml"
			}
			words[i] = "../../" + words[i]
			_, err = os.Stat(words[i])
		}
	}
	return err
}

// aboutChange matches a claim about the difference between two builds, such as "read.p99 < +5%".
var aboutChange = regexp.MustCompile(`[<>=] *[+-]`)

// checkScenarioName loads a built-in scenario.
func checkScenarioName(name string) error {
	if strings.HasPrefix(name, "workloads/") || name == "findings/" { // one of YCSB's property files, or a directory, which the reader has
		return nil
	}
	_, err := load(name)
	return err
}

// shellWord matches the next word of a command line, or what ends the command: a comment, a pipe, a redirection, or another command.
var shellWord = regexp.MustCompile(`^\s*(?:([#|>;&)]|\d>|$)|((?:'[^']*'|"[^"]*"|[^\s'"|>;&)])+))`)

// quotedPart matches a part of a word in single or double quotes.
var quotedPart = regexp.MustCompile(`'[^']*'|"[^"]*"`)

// shellWords splits the first command of a line into words, as a shell would. Each variable in double quotes has the value 1.
func shellWords(line string) (words []string, err error) {
	for {
		m := shellWord.FindStringSubmatch(line)
		if m == nil {
			return nil, fmt.Errorf("a quote isn't closed: %s", line)
		}
		if m[2] == "" {
			return words, nil
		}
		words = append(words, quotedPart.ReplaceAllStringFunc(m[2], func(part string) string {
			text := part[1 : len(part)-1]
			if part[0] == '"' {
				return os.Expand(text, func(string) string { return "1" })
			}
			return text
		}))
		line = line[len(m[0]):]
	}
}

func TestShellWords(t *testing.T) {
	t.Parallel()
	words, err := shellWords(`whitewater run --claim 'read.p99 < 25ms' --shard "$I/${N:-2}" -o=json | jq . # all`)
	want := []string{"whitewater", "run", "--claim", "read.p99 < 25ms", "--shard", "1/1", "-o=json"}
	if err != nil || !slices.Equal(words, want) {
		t.Errorf("got %q, %v; want %q", words, err, want)
	}
}
