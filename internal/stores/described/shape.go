package described

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// shape is what some answers with the same status and meaning have in common.
type shape struct {
	samples   int
	bodies    []string
	parts     map[string]*part // by path
	required  []string         // the paths of the parts that all of them have
	condition *Condition       // matches the first of them
}

// part is what those answers have had in one place.
type part struct {
	samples   int
	patterns  []string // without repetitions
	varies    bool     // it says nothing about the outcome, unless it is a negative number
	last      uint64   // the latest number
	unordered bool     // it has decreased, or has been something other than an integer
}

// leaf is a string, number, or truth value of a JSON answer, or all of any other answer. Those that are empty, 0, or false are left out,
// as many stores do themselves.
type leaf struct {
	path    string // "" = the whole answer
	field   string // the same for a Condition. In path, data stands for the request's key
	text    string
	pattern string // the text with data in place of keys, values, and words with digits; a number stays as it is
}

// data is the pattern of anything that differs from one request to the next.
const data = "#"

func (s *shape) add(body string, leaves []leaf) {
	s.samples++
	if !slices.Contains(s.bodies, body) {
		s.bodies = append(s.bodies, body)
	}
	for _, l := range leaves {
		p := s.parts[l.path]
		if p == nil {
			p = &part{}
			s.parts[l.path] = p
		}
		p.samples++
		n, err := strconv.ParseUint(l.text, 10, 64)
		p.unordered = p.unordered || err != nil || n < p.last
		p.last = n
		if !slices.Contains(p.patterns, l.pattern) {
			p.patterns = append(p.patterns, l.pattern)
		}
	}
}

// fewestVariants is how many different contents show that a part is a counter or a name, and not one of a few codes.
const fewestVariants = 3

// settle draws the conclusions from all samples.
func (s *shape) settle() {
	for _, path := range slices.Sorted(maps.Keys(s.parts)) {
		p := s.parts[path]
		p.varies = len(p.patterns) >= fewestVariants && (isNumber(p.patterns[0]) || 2*len(p.patterns) > p.samples)
		if p.samples == s.samples {
			s.required = append(s.required, path)
		}
	}
}

// isCounter reports whether a part kept growing during the trial, as a log index does.
func (p *part) isCounter() bool { return p != nil && p.varies && !p.unordered }

// allows reports whether the trial has shown such content in this place.
func (p *part) allows(l leaf) bool {
	if p == nil {
		return false
	}
	// A key may be an ordinary word, and an index may happen to equal a value that was written.
	if slices.Contains(p.patterns, l.pattern) || slices.Contains(p.patterns, patternOf(l.text)) {
		return true
	}
	return p.varies && !isNegative(l.text) && (isNumber(l.text) || !isNumber(p.patterns[0]))
}

// maxLeaves limits how many leaves of a response are compared, and maxPathBytes how much of each path.
const maxLeaves, maxPathBytes = 4096, 256

// leaves takes the exchange's answer apart.
func (x *exchange) leaves() (all []leaf) {
	var walk func(at leaf, content any)
	walk = func(at leaf, content any) {
		if len(all) == maxLeaves {
			return
		}
		switch content := content.(type) {
		case map[string]any:
			names := make([]string, 0, 8)
			for name := range content {
				names = append(names, name)
			}
			slices.Sort(names)
			all = slices.Grow(all, min(len(names), maxLeaves))
			for _, name := range names {
				walk(at.below(name, name == x.key), content[name])
			}
		case []any:
			for i, item := range content {
				walk(at.below(strconv.Itoa(i), false), item)
			}
		default:
			if at.text = strings.TrimSpace(textOf(content)); !isZero(at.text) {
				at.pattern = x.patternOf(at.text)
				all = append(all, at)
			}
		}
	}
	if document := x.answer.document(); document != nil {
		walk(leaf{}, document)
	} else {
		walk(leaf{}, x.answer.Body)
	}
	return all
}

func (l leaf) below(name string, isKey bool) leaf {
	if len(l.field) > maxPathBytes {
		return l
	}
	name = head(name, maxPathBytes)
	step := name
	if isKey {
		step = data
	}
	if l.path == "" {
		return leaf{path: step, field: name}
	}
	return leaf{path: l.path + "." + step, field: l.field + "." + name}
}
