package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// defaultHold is the length of a fault if none is given.
const defaultHold = faultnames.DefaultLength

// Step is one line of a schedule.
type Step struct {
	At, For time.Duration // start, counted from the start of the load, and length
	Fault   string
	Target  Target // "" = the fault's default for the shape
	Shape   string // "" = the fault's first shape; it may have an amount: "slow=35ms"
	// KeepsLoad marks a user's own fault: all members keep their load, and probes don't make it last longer. Other steps provoke violations.
	KeepsLoad bool
	// Beside marks routine work that goes on while other faults are active, and may fail because of them.
	Beside bool
	// On is the type of a Raft message, or several with "|" between them. The fault waits for one from or to a target; "" = it doesn't wait.
	// With OnLog at its beginning, the fault waits for a line in a target's log, and with OnFile or OnCall for an operation on a file.
	On string
	// Command is what the fault "run" has the shell run. For is its time limit.
	Command string
	// Storm marks a step of a storm. It may overlap any other such step, and is left out if it finds nothing to hit.
	Storm bool
	// Stays marks a step of a storm that lasts until the other members have served again, at the next progress check or at the storm's end.
	Stays bool
	// Via is the member that gets the request of a storm step, such as a removal; "" = the leader.
	Via Target
}

// String returns the step as a line: "at 8s for 2s partition leader one-way". ParseStep is its inverse.
func (s Step) String() string {
	text := fmt.Sprintf("at %v for %v %s", s.At, s.For, s.Fault)
	for _, word := range []string{string(s.Target), s.Shape} {
		if word != "" {
			text += " " + word
		}
	}
	if s.Via != "" {
		text += " " + viaWord + " " + string(s.Via)
	}
	if s.On != "" {
		text += " " + onMessage + " " + s.On
	}
	if s.KeepsLoad {
		text += " " + keepLoadWord
	}
	if s.Beside {
		text += " " + besideWord
	}
	if s.Storm {
		text += " " + stormName
	}
	if s.Stays {
		text += " " + staysWord
	}
	if s.Command != "" {
		text += " " + strings.ReplaceAll(strconv.Quote(s.Command), "#", `\x23`) // in a schedule, # begins a comment
	}
	return text
}

// These words end the line of routine work, and of a step of a storm that stays.
const besideWord, staysWord = "beside", "stays"

// A line says so if its step keeps the load. In a flag, that is the default, and the opposite has a word.
const (
	keepLoadWord = "keep-load"
	provokeWord  = "provoke"
)

// ParseStep reads a line as String writes it.
func ParseStep(text string) (Step, error) {
	head, command := text, ""
	if at := strings.IndexByte(text, '"'); at >= 0 {
		var err error
		if command, err = strconv.Unquote(strings.TrimSpace(text[at:])); err != nil {
			return Step{}, fmt.Errorf("step %q: a command must come last, in double quotes", text)
		}
		head = text[:at]
	}
	words := strings.Fields(head)
	words, stays := cutWord(words, staysWord)
	words, storm := cutWord(words, stormName)
	words, beside := cutWord(words, besideWord)
	words, keepsLoad := cutWord(words, keepLoadWord)
	words, on := cutOption(words, onMessage)
	words, via := cutOption(words, viaWord)
	if len(words) < 5 || len(words) > 7 || words[0] != "at" || words[2] != "for" {
		return Step{}, fmt.Errorf("step %q: expected \"at TIME for TIME FAULT [TARGET] [SHAPE]\"", text)
	}
	s, err := step(words[1], words[3], words[4], words[5:], command, storm)
	if err != nil {
		return Step{}, fmt.Errorf("step %q: %w", text, err)
	}
	s.Beside, s.On, s.KeepsLoad, s.Storm, s.Stays = beside, on, keepsLoad, storm, stays
	s.Via = Target(via)
	return s, s.check()
}

// cutWord takes a word off the end of a step's line, and reports whether it was there.
func cutWord(words []string, last string) (rest []string, found bool) {
	if len(words) > 5 && words[len(words)-1] == last {
		return words[:len(words)-1], true
	}
	return words, false
}

// cutOption takes a word and its value off the end of a step's line. The value is "" if they aren't there.
func cutOption(words []string, name string) (rest []string, value string) {
	if n := len(words); n > 6 && words[n-2] == name {
		return words[:n-2], words[n-1]
	}
	return words, ""
}

// ParseFaultFlag reads the form used by flags, FAULT[:TARGET][:SHAPE][:provoke]@TIME[+TIME]: "kill:leader@20s+4s",
// "partition:majority-minority@20s+4s". A command follows an equals sign: "run:leader@20s+1m=etcdctl defrag".
func ParseFaultFlag(text string) (Step, error) {
	what, when, ok := strings.Cut(text, "@")
	what, provokes := strings.CutSuffix(what, ":"+provokeWord)
	words := strings.Split(what, ":")
	if !ok || len(words) > 3 {
		name, _ := faultnames.Resolve(words[0], "")
		return Step{}, fmt.Errorf("fault %q: expected FAULT[:TARGET][:SHAPE]@TIME[+TIME], such as kill:leader@20s+4s%s", text, lossHint(name, what))
	}
	when, command, _ := strings.Cut(when, "=")
	from, length, ok := strings.Cut(when, "+")
	if !ok {
		length = defaultHold.String()
	}
	s, err := step(from, length, words[0], words[1:], command, false)
	if err != nil {
		return Step{}, fmt.Errorf("fault %q: %w", text, err)
	}
	s.KeepsLoad = !provokes
	return s, nil
}

func step(at, length, fault string, words []string, command string, storm bool) (Step, error) {
	s := Step{Command: command, Storm: storm}
	var err error
	if s.At, err = time.ParseDuration(at); err != nil || s.At < 0 {
		return s, fmt.Errorf("%q is not a time since the start, such as 20s", at)
	}
	if s.For, err = time.ParseDuration(length); err != nil || s.For <= 0 {
		return s, fmt.Errorf("%q is not a duration, such as 4s", length)
	}
	s.Fault, _ = faultnames.Resolve(fault, "")
	f, err := Find(s.Fault)
	if err != nil {
		return s, err
	}
	for i, word := range words {
		switch _, shape := faultnames.Resolve(fault, word); {
		case word != "" && f.knows(shape) && s.Shape == "":
			s.Shape = word
		case i == 0 && Target(word).check() == nil:
			s.Target = Target(word)
		case len(f.Shapes) == 0 && (i == 0 || f.amounts == nil), i == 0 && strings.Contains(word, ","):
			return s, cmp.Or(Target(word).check(), fmt.Errorf("%q is a second target; list several members with commas, such as n1,n3", word))
		default:
			return s, fmt.Errorf("%q is neither a target nor a variant of the fault %s; allowed variants: %s%s", word, fault, f.allowedShapes(), lossHint(f.Name, word))
		}
	}
	_, s.Shape = faultnames.Resolve(fault, s.Shape)
	return s, s.check()
}

// check returns what is wrong with a step, regardless of other steps.
func (s Step) check() error {
	f, err := Find(s.Fault)
	if err != nil {
		return err
	}
	if s.Beside && !f.routine() {
		return fmt.Errorf("%s can't run alongside other faults; allowed: %s", s.Fault, strings.Join(RoutineNames(), ", "))
	}
	if s.Fault == CommandFault && strings.TrimSpace(s.Command) == "" {
		return errors.New("run needs a command: `command:` in a file, or run@20s+1m=COMMAND in a flag")
	}
	if s.Fault != CommandFault && s.Command != "" {
		return fmt.Errorf("%s accepts no command; only the run fault does", s.Fault)
	}
	if s.Fault == CommandFault && s.Target.proxied() {
		return fmt.Errorf("the run fault can't target %s: commands only get member addresses", s.Target)
	}
	if s.At < 0 || s.For <= 0 {
		return fmt.Errorf("%s at %v for %v: the time must not be negative, and the duration must be above 0", s.Fault, s.At, s.For)
	}
	if err := f.checkShape(s.Shape); err != nil {
		return err
	}
	if err := cmp.Or(s.checkEvent(), s.checkStorm(), s.checkVia(), s.checkCheckpoint()); err != nil {
		return err
	}
	if s.Target == "" {
		return nil
	}
	if err := s.Target.check(); err != nil {
		return err
	}
	if f.Needs(Files) && (s.Target == "majority" || s.Target == "all") {
		return fmt.Errorf("%s can't target %s: only a minority can be damaged without data loss", s.Fault, s.Target)
	}
	if s.Target.listed() > 1 && (s.Shape == bridge || s.Fault == moveLeader.Name) {
		return fmt.Errorf("%s can only target one member, not %s", strings.TrimSpace(s.Fault+" "+s.Shape), s.Target)
	}
	oneLinkOnly := s.Shape == oneLink || s.Shape == oneWayLink || s.Fault == holdConnection.Name
	if oneLinkOnly && s.Target.listed() > 2 {
		return fmt.Errorf("%s can only target one or two members, not %s", strings.TrimSpace(s.Fault+" "+s.Shape), s.Target)
	}
	if s.Target.proxied() && f.Needs(Links, Admin, Disks, Files) {
		supported := namesOf(func(f Fault) bool { return !f.Needs(Links, Admin, Disks, Files) })
		return fmt.Errorf("%s can't target %s, which has no %s; proxies support %s", s.Fault, s.Target, f.Levers[len(f.Levers)-1], strings.Join(supported, ", "))
	}
	return nil
}

// Does reports whether the step's fault has any of the effects.
func (s Step) Does(any ...history.Effect) bool {
	s, f, err := s.withDefaults()
	if err != nil {
		return false
	}
	record := f.record(s.Shape)
	return record.Does(any...)
}

// Requires returns the fewest members that the step's target and shape need, and whether it needs proxies between them.
func (s Step) Requires() (members int, links bool) {
	f, err := Find(s.Fault)
	if err != nil {
		return 0, false
	}
	members, links = f.Least, f.Needs(Links)
	if s.Fault == reset.Name && shapeName(s.Shape) == "members" {
		members, links = max(members, 2), true
	}
	if s.Target == "minority" || s.Shape == bridge {
		members = max(members, 3)
	}
	if roles := s.Target.roles(); slices.Contains(roles, "follower") {
		followers := len(slices.DeleteFunc(roles, func(role string) bool { return role != "follower" }))
		members = max(members, followers+1)
	}
	return members, links
}

// record returns what a history says about the fault.
func (f *Fault) record(shape string) history.Fault {
	r := history.Fault{Name: f.Name, Shape: shape}
	if f.Effects != nil {
		r.Effects = f.Effects(shape)
	}
	return r
}

// withDefaults returns the step with default target and shape filled in, and its fault.
func (s Step) withDefaults() (Step, Fault, error) {
	f, err := Find(s.Fault)
	if err != nil {
		return s, f, err
	}
	if s.Shape == "" && len(f.Shapes) > 0 {
		s.Shape = f.Shapes[0]
	}
	s.Target = cmp.Or(s.Target, f.target(s.Shape))
	return s, f, nil
}
