package reduce

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/ddmin"
)

// shrinkProgram removes steps and members of a test program. It begins with the cuts that make all later runs cheaper.
func (r *Reducer) shrinkProgram() {
	r.tryEdit((*Case).useOneMember)
	for _, goes := range []func(program.Step) bool{
		func(s program.Step) bool { return s.Verb != "" },
		func(s program.Step) bool { return s.Node == program.All && s.Verb == "" },
		func(s program.Step) bool { return s.Stream() != "" },
	} {
		before, end := r.Best.splitProgram()
		if slices.ContainsFunc(before, goes) {
			r.tryProgram(slices.DeleteFunc(before, goes), end)
		}
	}
	before, end := r.Best.splitProgram()
	ddmin.Sweep(before, func(some []program.Step) (failed, more bool) { return r.tryProgram(some, end), r.more() })
	r.tryEdit((*Case).useOneMember)
}

// truncateProgram ends the program where it goes wrong. All other edits keep its last step.
func (r *Reducer) truncateProgram() {
	steps := r.Best.programSteps()
	for low, high := 1, len(steps); low < high && r.more(); {
		middle := (low + high) / 2
		if r.tryProgram(steps[:middle]) {
			high = middle
		} else {
			low = middle + 1
		}
	}
}

// tryProgram gives a program one attempt, because timing seldom decides its answers.
func (r *Reducer) tryProgram(parts ...[]program.Step) bool {
	c := r.Best.clone()
	c.Load.Program = program.Lines(slices.Concat(parts...))
	return r.tryTimes(c, 1)
}

// programSteps returns the steps of the case's program, which must be valid.
func (c Case) programSteps() []program.Step {
	if len(c.Load.Program) == 0 {
		return nil
	}
	steps, _ := program.ParseAll(c.Load.Program, c.Target.Nodes)
	return steps
}

// splitProgram returns the steps that may go, and the last one with what it expects.
func (c Case) splitProgram() (before, end []program.Step) {
	steps := c.programSteps()
	last := max(0, len(steps)-1)
	for last > 0 && steps[last].Expects() {
		last--
	}
	return slices.Clip(steps[:last]), steps[last:]
}

func (c *Case) useOneMember() bool {
	if c.Target.Nodes == 1 {
		return false
	}
	before, end := c.splitProgram()
	before = slices.DeleteFunc(before, func(s program.Step) bool { return program.LifeOf(s.Verb).Least > 1 || s.Verb == program.Heal })
	steps := slices.Concat(before, end)
	for i := range steps {
		if steps[i].Node != "" {
			steps[i].Node = "n1"
		}
	}
	c.Load.Program, c.Target.Nodes = program.Lines(steps), 1
	return true
}

// removeRequestFields removes fields from the requests of a program, the outer ones first.
func (r *Reducer) removeRequestFields() {
	const maxSteps, maxTries = 12, 40 // nobody reads a long program anyway
	steps, tries := r.Best.programSteps(), 0
	for i := len(steps) - 1; i >= 0 && len(steps) <= maxSteps; i-- {
		for from := 0; tries < maxTries; tries++ {
			text := steps[i].Request
			begin, end := nextField(text, from)
			if begin < 0 {
				break
			}
			steps[i].Request = tidy.Replace(strings.TrimSpace(text[:begin] + text[end:]))
			from = max(0, begin-1)
			if !r.tryProgram(steps) {
				steps[i].Request, from = text, begin+strings.IndexByte(text[begin:], ':')
			}
		}
	}
}

var tidy = strings.NewReplacer("  ", " ", "{ ", "{", " }", "}")

// nextField returns where the first field in the form name:value begins and ends, from some place on; -1 = there is none.
func nextField(text string, from int) (begin, end int) {
	begin, quoted, depth := -1, false, 0
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case begin < 0:
			if word := strings.LastIndexAny(text[:i], " {") + 1; c == ':' && word >= from && word > 0 {
				begin = word
			}
		case c == '{' || c == '[':
			depth++
		case depth == 0 && (c == ' ' || c == '}'):
			return begin, i
		case c == '}' || c == ']':
			depth--
		}
	}
	return begin, len(text)
}
