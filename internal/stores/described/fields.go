package described

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Report says where the answer to Status has what a member knows. Each text is a path of Fields; "" = the store doesn't report that.
type Report struct {
	ID       string // what the store calls the member. It may also be a text with placeholders
	Leader   string
	Term     string
	Applied  string
	Hash     string
	Revision string
	Members  string
	Leads    Conditions // hold at the leader
	Votes    Conditions // hold at a member that has fully joined
}

// NamesID reports whether ID is the path of a field.
func (r *Report) NamesID() bool { return r.ID != "" && !strings.Contains(r.ID, "{") }

// Fields is an answer whose parts have names: JSON, or lines such as "term:3", "term=3", and "term 3".
type Fields struct{ answer *Answer }

// fieldsOf takes an answer apart. The result may be used concurrently.
func fieldsOf(a Answer) Fields {
	if a.document() == nil {
		a.json = namedLines(a.Body)
	}
	return Fields{&a}
}

// namedLines returns lines as JSON would have them. A value such as "id=2,voting=yes" has fields of its own.
func namedLines(text string) map[string]any {
	all, items := map[string]any{}, 0
	for line := range strings.Lines(text) {
		items += 1 + strings.Count(line, ",")
		if items > maxItems {
			break
		}
		line = strings.TrimSpace(line)
		end := strings.IndexAny(line, ":= \t")
		if end <= 0 {
			continue
		}
		name, value := line[:end], strings.TrimSpace(line[end+1:])
		all[name] = value
		if !strings.Contains(value, ",") || !strings.Contains(value, "=") {
			continue
		}
		parts := map[string]any{}
		for part := range strings.SplitSeq(value, ",") {
			name, value, _ := strings.Cut(strings.TrimSpace(part), "=")
			parts[name] = value
		}
		all[name] = parts
	}
	return all
}

// Text returns the first value at a path, or "".
func (f Fields) Text(at string) string {
	if all := f.List(at); len(all) > 0 {
		return all[0]
	}
	return ""
}

// List returns all values at a path. A star in a name stands for any text, and a list at the end stands for its items.
func (f Fields) List(at string) (texts []string) {
	if at == "" || f.answer == nil {
		return nil
	}
	parts := []any{f.answer.json}
	for name := range strings.SplitSeq(at, ".") {
		var below []any
		for _, part := range parts {
			below = append(below, children(part, name)...)
		}
		parts = below
	}
	for _, part := range parts {
		items, isList := part.([]any)
		if !isList {
			items = []any{part}
		}
		for _, item := range items {
			texts = append(texts, textOf(item))
		}
	}
	return texts
}

// children returns the parts of an object or a list whose names or places match a pattern.
func children(parent any, pattern string) (found []any) {
	matches := func(name string) bool {
		ok, _ := path.Match(pattern, name) // a malformed pattern is an ordinary name
		return ok || name == pattern
	}
	switch parent := parent.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(parent)) {
			if matches(name) {
				found = append(found, parent[name])
			}
		}
	case []any:
		for i, item := range parent {
			if matches(strconv.Itoa(i)) {
				found = append(found, item)
			}
		}
		if found == nil {
			return children(asPairs(parent), pattern)
		}
	}
	return found
}

// asPairs returns a list of names and values, as Redis returns them, as an object. It returns nil for any other list.
func asPairs(list []any) map[string]any {
	if len(list)%2 != 0 {
		return nil
	}
	object := map[string]any{}
	for pair := range slices.Chunk(list, 2) {
		name, isText := pair[0].(string)
		if !isText {
			return nil
		}
		object[name] = pair[1]
	}
	return object
}

// Hold reports whether one of some conditions holds.
func (f Fields) Hold(any Conditions) bool { return f.answer != nil && any.match(f.answer) != nil }
