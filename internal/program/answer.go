package program

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// AnswersFile is the file of a run that has the steps of its program with their answers, for readers.
const AnswersFile = "answers.txt"

// Field is one value of an answer.
type Field struct {
	Path  string // without spaces: "kvs.0.value"
	Value string
	// Loose says that it may depend on the member or on the cluster's life, so that only two builds must agree on it.
	Loose bool
}

// Answer is what a step has returned. Fields with zero values are left out.
type Answer []Field

const (
	// Error is the field with the reason for which a request was refused.
	Error = "error"
	// Silence is the field of a request that should have been answered, and wasn't.
	Silence = "no-answer"
	// Nothing is the value of a field that an answer doesn't have.
	Nothing = "nothing"
)

// Refusal returns the answer that only has an error.
func Refusal(reason string) Answer { return Answer{{Path: Error, Value: Remark(reason)}} }

// Remark is like Quote, for a text that is meant for people. Go's library for protocol buffers varies the spaces in its errors and
// printed messages from one build of a program to the next, on purpose. A remark has no trace of that.
func Remark(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if strings.Contains(text, `{"`) { // it has JSON
		text = strings.ReplaceAll(text, `, "`, `,"`)
	}
	return Quote(text)
}

// Quote returns the value of a field for any bytes. A long text is cut short, and gets its length and a checksum.
func Quote(text string) string {
	const longest, shown = 200, 40
	if len(text) <= longest {
		return strconv.QuoteToASCII(text)
	}
	return fmt.Sprintf("%+q... (%d bytes, checksum %08x)", text[:shown], len(text), crc32.ChecksumIEEE([]byte(text)))
}

// Value returns that of a field.
func (a Answer) Value(path string) string {
	if i := slices.IndexFunc(a, func(f Field) bool { return f.Path == path }); i >= 0 {
		return a[i].Value
	}
	return Nothing
}

// Below returns the answer with a prefix before each path.
func (a Answer) Below(prefix string) Answer {
	a = slices.Clone(a)
	for i := range a {
		a[i].Path = prefix + "." + a[i].Path
	}
	return a
}

// Loosened returns the answer with only loose fields.
func (a Answer) Loosened() Answer {
	a = slices.Clone(a)
	for i := range a {
		a[i].Loose = true
	}
	return a
}

// Differences returns the paths of the fields in which two answers differ. An error comes first. Unless loose ones count,
// a field is left out if it is loose in either answer, or if the other answer has nothing but loose fields.
func (a Answer) Differences(b Answer, loose bool) (paths []string) {
	if !loose && (a.onlyLoose() || b.onlyLoose()) {
		return nil
	}
	values, skipped := [2]map[string]string{{}, {}}, map[string]bool{}
	for side, answer := range []Answer{a, b} {
		for _, f := range answer {
			values[side][f.Path] = f.Value
			skipped[f.Path] = skipped[f.Path] || f.Loose && !loose
		}
	}
	for _, f := range slices.Concat(a, b) {
		if skipped[f.Path] || values[0][f.Path] == values[1][f.Path] {
			continue
		}
		if skipped[f.Path] = true; f.Path == Error {
			paths = slices.Insert(paths, 0, f.Path)
		} else {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

func (a Answer) onlyLoose() bool {
	return len(a) > 0 && !slices.ContainsFunc(a, func(f Field) bool { return !f.Loose })
}

// Topic names a field of a step's answer without the places in lists: "KV.Range kvs.value".
func Topic(s Step, path string) string {
	parts := slices.DeleteFunc(strings.Split(path, "."), func(part string) bool {
		_, err := strconv.ParseInt(part, 10, 64)
		return err == nil || StreamName.MatchString(part) || memberName.MatchString(part)
	})
	// What a stream says is one topic, whichever step gets it, and so is what all answers have in their headers.
	field := strings.Join(parts, ".")
	if s.Verb != "" || s.Stream() != "" && path != Error || strings.HasPrefix(path, "header.") {
		return field
	}
	return s.Subject() + " " + field
}

// These marks are stored in histories.
const (
	onlyReads = "(only reads)"
	looseMark = "~"
)

// Result returns an answer as the result of an operation of the kind history.Call.
func (a Answer) Result(t Traits) history.Result {
	r := history.Result{Outcome: history.OK}
	if t.Reads {
		r.Keys = append(r.Keys, onlyReads)
	}
	for _, f := range a {
		text := f.Path + " " + f.Value
		if f.Loose {
			text = looseMark + text
		}
		r.Keys = append(r.Keys, text)
	}
	return r
}

// Reply is the answer of one member.
type Reply struct {
	Op *history.Op `json:"-"`
	Answer
}

// Entry is a step that was carried out.
type Entry struct {
	Step
	Reads   bool
	Replies []Reply // at least one; a request to all members has one from each
}

// Answer returns that of the first member.
func (e *Entry) Answer() Answer { return e.Replies[0].Answer }

// Transcript is a program with its answers. It has the steps that were drawn in place of Draw.
type Transcript []Entry

// TranscriptOf returns that of a history, or nil if its run had no program.
func TranscriptOf(h *history.History) (t Transcript) {
	if !h.Meta.Programmed() {
		return nil
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		s, err := Parse(op.Request.Value)
		if err != nil || op.Request.Kind != history.Call || op.Result.Outcome != history.OK {
			continue
		}
		reply, reads := replyOf(op)
		if last := len(t) - 1; last >= 0 && s.Node == All && t[last].Node == All && op.Node != t[last].Replies[0].Op.Node {
			t[last].Replies = append(t[last].Replies, reply)
		} else {
			t = append(t, Entry{s, reads, []Reply{reply}})
		}
	}
	return t
}

func replyOf(op *history.Op) (r Reply, reads bool) {
	r.Op = op
	for _, text := range op.Result.Keys {
		if text == onlyReads {
			reads = true
			continue
		}
		text, loose := strings.CutPrefix(text, looseMark)
		path, value, _ := strings.Cut(text, " ")
		r.Answer = append(r.Answer, Field{path, value, loose})
	}
	return r, reads
}

// Steps returns the program.
func (t Transcript) Steps() (steps []Step) {
	for _, e := range t {
		steps = append(steps, e.Step)
	}
	return steps
}

// HasTwin reports whether some answer must be the same without the steps that clients must not notice.
func (t Transcript) HasTwin() bool {
	first := slices.IndexFunc(t, func(e Entry) bool { return e.Disturbs() })
	return first >= 0 && slices.ContainsFunc(t[first:], func(e Entry) bool { return len(e.Answer()) > 0 && !e.Answer().onlyLoose() })
}
