// Package program has the language of programs, and compares their answers.
//
// A program is what one client does, step by step: requests, and between them steps of the cluster's life. It needs no
// model of the store, because another run says which answers are right: one on another build, or one without the steps
// that clients must not notice. docs/PROGRAMS.md describes the language.
//
// Every part of a program is a program, too. A step that needs a member brings it back first, and nothing refers to a
// step by its position. That is why programs can be shrunk and recombined as plain lists of lines.
package program

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Step is one line of a program.
type Step struct {
	Verb    string         // "" = it is a request
	Node    history.NodeID // may be All
	Skipped bool           // the client does all that it does around this step of the cluster's life, but nothing happens

	User    string // who sends the request; "" = the superuser
	Request string // in the store's own terms

	Wait time.Duration
	Wish Wish // of Draw
	// Field of the last answer must have Value, for Expect and Undisturbed.
	Field, Value string
}

// All stands for every member.
const All history.NodeID = "all"

// The verbs that aren't about one member.
const (
	Heal        = "heal"
	Wait        = "wait"
	Draw        = "draw"
	Expect      = "expect"
	Undisturbed = "undisturbed"
)

// The limits of a program.
const (
	mostSteps   = 10_000
	longestWait = time.Hour
)

var memberName = regexp.MustCompile(`^n[1-9]$`)

// Parse reads a step in the form that String writes.
func Parse(line string) (s Step, err error) {
	first, rest := cutWord(line)
	if first == "skip" {
		s.Skipped = true
		if first, rest = cutWord(rest); !LifeOf(first).Unnoticed {
			return s, fmt.Errorf("%q can't be skipped; allowed: %s", first, strings.Join(verbs(true), ", "))
		}
	}
	if first == string(All) || memberName.MatchString(first) {
		return parseRequest(history.NodeID(first), rest)
	}
	switch s.Verb = first; first {
	case Heal:
		if rest != "" {
			err = fmt.Errorf("expected nothing after heal, got %q", rest)
		}
	case Wait:
		if s.Wait, err = time.ParseDuration(rest); err != nil || s.Wait <= 0 || s.Wait > longestWait {
			err = fmt.Errorf("wait %q: expected a duration of at most an hour, such as 5s", rest)
		}
	case Draw:
		s.Wish, err = parseWish(strings.Fields(rest))
	case Expect, Undisturbed:
		if s.Field, s.Value = cutWord(rest); s.Value == "" {
			err = fmt.Errorf("%s needs a field of the last response and its value, such as: %[1]s count 2", first)
		}
	default:
		s.Node = history.NodeID(rest)
		err = checkLife(s)
	}
	return s, err
}

func cutWord(text string) (word, rest string) {
	word, rest, _ = strings.Cut(strings.TrimSpace(text), " ")
	return word, strings.TrimSpace(rest)
}

func parseRequest(node history.NodeID, text string) (Step, error) {
	s := Step{Node: node, Request: text}
	if word, rest := cutWord(text); word == "as" {
		s.User, s.Request = cutWord(rest)
	}
	if s.Request == "" {
		return s, fmt.Errorf("expected a request after %s", node)
	}
	return s, nil
}

func checkLife(s Step) error {
	switch life := LifeOf(s.Verb); {
	case life.Verb == "":
		allowed := append(verbs(false), Heal, Wait, Draw, Expect, Undisturbed)
		return fmt.Errorf("unknown step %q; expected a member and its request, or one of %s", s.Verb, strings.Join(allowed, ", "))
	case s.Node == All && life.Together, memberName.MatchString(string(s.Node)):
		return nil
	}
	return fmt.Errorf("%s %q: expected a member, such as n2", s.Verb, s.Node)
}

// String returns the step's line.
func (s Step) String() string {
	switch {
	case s.Verb == "" && s.User != "":
		return fmt.Sprint(s.Node, " as ", s.User, " ", s.Request)
	case s.Verb == "":
		return fmt.Sprint(s.Node, " ", s.Request)
	case s.Verb == Heal:
		return Heal
	case s.Verb == Wait:
		return Wait + " " + s.Wait.String()
	case s.Verb == Draw:
		return Draw + " " + s.Wish.String()
	case s.Expects():
		return s.Verb + " " + s.Field + " " + s.Value
	case s.Skipped:
		return fmt.Sprint("skip ", s.Verb, " ", s.Node)
	}
	return fmt.Sprint(s.Verb, " ", s.Node)
}

// Expects reports whether the step says what the last answer must have.
func (s Step) Expects() bool { return s.Verb == Expect || s.Verb == Undisturbed }

// Subject returns what a step asks for, without its details: "KV.Range", or "restart".
func (s Step) Subject() string {
	if s.Verb != "" {
		return s.Verb
	}
	word, rest := cutWord(s.Request)
	if StreamName.MatchString(word) || word == "http" {
		word, rest = cutWord(rest)
	}
	if page, _, _ := strings.Cut(rest, "?"); word == "GET" {
		return word + " " + page
	}
	return word
}

// Stream returns the name of the stream that a request uses, or "".
func (s Step) Stream() string {
	word, _ := cutWord(s.Request)
	return StreamName.FindString(word)
}

// StreamName matches the word before a request that names the stream on which it is sent.
var StreamName = regexp.MustCompile(`^s[1-9]$`)

// ParseAll reads a program for a cluster of some size. The error names the step.
func ParseAll(lines []string, members int) (steps []Step, err error) {
	length := 0
	for i, line := range lines {
		s, err := Parse(line)
		length += 1 + s.Wish.Steps
		switch {
		case err != nil:
		case length > mostSteps:
			err = fmt.Errorf("a program can have at most %d steps", mostSteps)
		case s.Node != "" && s.Node != All && int(s.Node[1]-'0') > members:
			err = fmt.Errorf("the cluster has no member %s; its last one is n%d", s.Node, members)
		case LifeOf(s.Verb).Least > members:
			err = fmt.Errorf("%s needs at least %d members", s.Verb, LifeOf(s.Verb).Least)
		case s.Expects() && i == 0:
			err = errors.New(s.Verb + " must follow the step whose response it checks")
		}
		if err != nil {
			return nil, fmt.Errorf("step %d: %w", i+1, err)
		}
		steps = append(steps, s)
	}
	return steps, nil
}

// Lines returns the text of a program.
func Lines(steps []Step) (lines []string) {
	for _, s := range steps {
		lines = append(lines, s.String())
	}
	return lines
}

// Wish says which steps are drawn from a run's seed.
type Wish struct {
	Steps   int      // at least
	About   []string // lowercase words: requests, steps, and settings with one of them in their names become likelier
	Without []string // verbs of the cluster's life
}

func parseWish(words []string) (w Wish, err error) {
	const form = "expected draw NUMBER [about WORD…] [without STEP…]"
	if len(words) == 0 {
		return w, errors.New(form)
	}
	if w.Steps, err = strconv.Atoi(words[0]); err != nil || w.Steps < 1 || w.Steps >= mostSteps {
		return Wish{}, fmt.Errorf("draw %s: expected a number of steps from 1 to %d", words[0], mostSteps-1)
	}
	var list *[]string
	for _, word := range words[1:] {
		switch word = strings.ToLower(word); {
		case word == "about":
			list = &w.About
		case word == "without":
			list = &w.Without
		case list == nil:
			return w, fmt.Errorf("%s, got %q", form, word)
		case list == &w.Without && LifeOf(word).Verb == "":
			return w, fmt.Errorf("without %s: expected one of %s", word, strings.Join(verbs(false), ", "))
		default:
			*list = append(*list, word)
		}
	}
	return w, nil
}

// String returns what follows the verb Draw.
func (w Wish) String() string {
	words := []string{strconv.Itoa(w.Steps)}
	if len(w.About) > 0 {
		words = slices.Concat(words, []string{"about"}, w.About)
	}
	if len(w.Without) > 0 {
		words = slices.Concat(words, []string{"without"}, w.Without)
	}
	return strings.Join(words, " ")
}

// Fits counts the words of some names that the wish is about. Words that only differ in their endings are the same.
func (w Wish) Fits(names ...string) (n int) {
	for _, word := range Words(strings.Join(names, " ")) {
		if slices.ContainsFunc(w.About, func(about string) bool { return stem(about) == stem(word) }) {
			n++
		}
	}
	return n
}

func stem(word string) string {
	const length = 5
	word = strings.TrimSuffix(word, "s")
	return word[:min(len(word), length)]
}

var wordInName = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]{2,}`)

// Words returns the distinct words of a text with names in any style, such as LeaseGrant or max-txn-ops, in lowercase.
func Words(text string) (words []string) {
	for _, word := range wordInName.FindAllString(text, -1) {
		if word = strings.ToLower(word); len(word) > 1 && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	return words
}
