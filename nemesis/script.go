package nemesis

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

// Script is a fault whose steps wait for each other, and for Raft messages between members. docs/SCHEDULES.md#scripts describes the language.
type Script []instruction

// instruction is a line of a script, or a part of one after "then".
type instruction struct {
	text string
	line int // from 1
	verb string
	on   *pattern // of "on": the message to wait for; of "release": the last message to release
	node string   // of verbs for members
	link [2]string
	time time.Duration
}

// pattern matches messages.
type pattern struct {
	types    []string
	from, to string // roles, or "*"
	context  condition
	term     condition
	above    uint64 // the commit index must be above this
}

// condition compares a field with a name. The first comparison gives the name its value.
type condition struct{ op, name string }

// Types are the messages that scripts can wait for, as Raft calls them.
var messageTypes = []string{"Prop", "App", "AppResp", "Vote", "VoteResp", "Snap", "Heartbeat", "HeartbeatResp", "TransferLeader", "TimeoutNow",
	"ReadIndex", "ReadIndexResp", "PreVote", "PreVoteResp"}

// The verbs of scripts.
const (
	onMessage = "on"
	hold      = "hold"
	release   = "release"
	write     = "write"
	read      = "read"
	answer    = "answer"
	wait      = "wait"
	compacts  = "compact"
	defrags   = "defrag"
)

// verbs that need a member.
var ofMembers = []string{write, read, compacts, defrags, "pause", "resume", "kill", "start"}

var (
	role     = regexp.MustCompile(`^[A-Z][A-Z0-9]*$`)
	follower = regexp.MustCompile(`^F[1-8]$`)
	fieldOf  = regexp.MustCompile(`^(context|term)(!=|=|>)([a-z][a-z0-9]*)$`)
	commitOf = regexp.MustCompile(`^commit>([0-9]{1,18})$`)
)

// ParseScript reads a script, a line for each item.
func ParseScript(lines []string) (Script, error) {
	var s Script
	var errs []error
	known := map[string]bool{}
	for i, line := range lines {
		first, rest, then := strings.Cut(line, " then ")
		parts := []string{first}
		if then {
			parts = append(parts, strings.Split(rest, ",")...)
		}
		for _, part := range parts {
			in, err := parseInstruction(strings.Fields(part))
			if err == nil {
				err = in.check(known)
			}
			if err == nil && then && in.verb != onMessage && part == first {
				err = errors.New(`only "on" can have "then"`)
			}
			if err != nil {
				errs = append(errs, fmt.Errorf("line %d, %q: %w", i+1, strings.TrimSpace(part), err))
				continue
			}
			in.text, in.line = strings.Join(strings.Fields(part), " "), i+1
			s = append(s, in)
		}
	}
	return s, errors.Join(errs...)
}

func parseInstruction(words []string) (in instruction, err error) {
	if len(words) == 0 {
		return in, errors.New("expected an instruction")
	}
	in.verb = words[0]
	args := words[1:]
	switch {
	case in.verb == onMessage:
		if len(args) < 2 {
			return in, errors.New("expected on MESSAGE FROM>TO, such as on Heartbeat L>F1")
		}
		if in.link, err = parseLink(args[1]); err != nil {
			return in, err
		}
		in.on, err = parsePattern(args[0], args[2:])
		if err == nil {
			in.on.from, in.on.to = in.link[0], in.link[1]
		}
	case (in.verb == hold || in.verb == release) && len(args) > 0:
		if in.link, err = parseLink(args[0]); err != nil || len(args) == 1 {
			return in, err
		}
		if in.verb != release || args[1] != "through" || len(args) < 3 {
			return in, errors.New("expected hold FROM>TO, release FROM>TO, or release FROM>TO through MESSAGE")
		}
		in.on, err = parsePattern(args[2], args[3:])
	case (in.verb == wait || in.verb == answer) && len(args) == 1:
		if in.time, err = time.ParseDuration(args[0]); err != nil || in.time <= 0 {
			return in, fmt.Errorf("%q is not a duration, such as 20ms", args[0])
		}
	case slices.Contains(ofMembers, in.verb) && len(args) == 1:
		in.node = args[0]
	default:
		return in, fmt.Errorf("expected on, hold FROM>TO, release FROM>TO, wait TIME, answer TIME, or one of %s with a member", strings.Join(ofMembers, ", "))
	}
	return in, err
}

func parseLink(text string) (link [2]string, err error) {
	from, to, ok := strings.Cut(text, ">")
	for _, name := range []string{from, to} {
		if !ok || name != "*" && !role.MatchString(name) {
			return link, fmt.Errorf("%q is not a link, such as L>F1", text)
		}
	}
	return [2]string{from, to}, nil
}

func parsePattern(types string, conditions []string) (*pattern, error) {
	p := &pattern{types: strings.Split(types, "|"), from: "*", to: "*"}
	for _, t := range p.types {
		if !slices.Contains(messageTypes, t) {
			return nil, fmt.Errorf("unknown message %q; allowed: %s", t, strings.Join(messageTypes, ", "))
		}
	}
	for _, text := range conditions {
		if m := commitOf.FindStringSubmatch(text); m != nil {
			p.above, _ = strconv.ParseUint(m[1], 10, 64)
			continue
		}
		m := fieldOf.FindStringSubmatch(text)
		switch {
		case m == nil, m[1] == "context" && m[2] == ">":
			return nil, fmt.Errorf("%q is not a condition; allowed: context=name, context!=name, term=name, term!=name, term>name, commit>5000", text)
		case m[1] == "context":
			p.context = condition{m[2], m[3]}
		default:
			p.term = condition{m[2], m[3]}
		}
	}
	return p, nil
}

// check returns an error for names that have no meaning yet, and learns new ones. Messages give meaning to names.
func (in *instruction) check(known map[string]bool) error {
	member := func(name string) error {
		if name == "L" || follower.MatchString(name) || known[name] {
			return nil
		}
		return fmt.Errorf("%s is not a known member here; L is the leader, F1 a follower, and other names come from an earlier message", name)
	}
	if in.on != nil {
		for _, c := range []condition{in.on.context, in.on.term} {
			if c.name != "" && c.op != "=" && !known[c.name] {
				return fmt.Errorf("%s has no value yet; an earlier message must have %s=%s", c.name, map[bool]string{true: "context", false: "term"}[c == in.on.context], c.name)
			}
			known[c.name] = true
		}
	}
	switch {
	case in.verb == onMessage:
		known[in.link[0]], known[in.link[1]] = true, true
		return nil
	case in.link[0] != "":
		if in.link[0] == "*" || in.link[1] == "*" {
			return errors.New("* is only for messages")
		}
		return errors.Join(member(in.link[0]), member(in.link[1]))
	case in.node != "":
		if err := member(in.node); err != nil {
			return err
		}
		if !slices.Contains([]string{write, read, compacts, defrags}, in.verb) && in.node != "L" && !follower.MatchString(in.node) {
			return fmt.Errorf("%s is only for L and F1 to F8, which are known from the start", in.verb)
		}
	}
	return nil
}

// effects are what the script does.
func (s Script) effects() []history.Effect {
	effects := []history.Effect{history.Slows}
	for _, in := range s {
		e := map[string]history.Effect{"pause": history.Freezes, "kill": history.Kills, hold: history.CutsLinks, compacts: history.Compacts}[in.verb]
		if e != "" && !slices.Contains(effects, e) {
			effects = append(effects, e)
		}
	}
	return effects
}

// String returns the script's lines.
func (s Script) String() string {
	var lines []string
	for _, in := range s {
		lines = append(lines, in.text)
	}
	return strings.Join(lines, "\n")
}
