package accepted

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/yamlfile"
)

// BuiltIn returns the entries for the bugs of docs/FOUND.md that current releases still have, and for the unmistakable ones of older releases.
func BuiltIn() (entries []Entry) {
	for _, bug := range known.All {
		if bug.Unmistakable && len(bug.Forms) == 0 {
			entries = append(entries, Entry{
				Title: strings.ToUpper(bug.Title[:1]) + bug.Title[1:], Reason: "a later release fixes it", Link: FoundPage + "#known-bugs-of-etcd",
				Store: "etcd", Symptoms: []string{knownPrefix + bug.Name()},
			})
		}
		for _, form := range bug.Forms {
			if form.Symptoms == nil {
				form.Symptoms = []string{knownPrefix + bug.Name()}
			}
			entries = append(entries, Entry{
				Title: form.Title, Reason: "Whitewater has found it before", Link: FoundPage + "#" + bug.Section,
				Store: "etcd", Since: form.Since, FixedIn: form.FixedIn, Symptoms: form.Symptoms, Says: form.Says,
				Needs: form.Needs, Settings: form.Settings, FileSystems: form.FileSystems,
			})
		}
	}
	return entries
}

// FoundPage is the address of docs/FOUND.md.
const FoundPage = "https://github.com/whitewater-kv/whitewater/blob/main/docs/FOUND.md"

// largestFile keeps a wrong path, such as that of a device, from filling the memory.
const largestFile = 4 << 20

// Load returns the entries of a file.
func Load(path string) ([]Entry, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := io.ReadAll(io.LimitReader(file, largestFile+1))
	if err != nil {
		return nil, err
	}
	if len(data) > largestFile {
		return nil, fmt.Errorf("%s is larger than %d MiB", path, largestFile>>20)
	}
	return Parse(path, data)
}

// Parse returns the entries in the text of a file. An error names the file and the line.
func Parse(file string, data []byte) (entries []Entry, err error) {
	for documents := yaml.NewDecoder(bytes.NewReader(data)); ; {
		var document yaml.Node
		if err := documents.Decode(&document); errors.Is(err, io.EOF) {
			return entries, nil
		} else if err != nil {
			line, message := yamlfile.Explain(string(plaintext.Decode(data)), err)
			return nil, fmt.Errorf("%s: line %d: %s", file, line, message)
		}
		list := document.Content[0]
		if list.Kind != yaml.SequenceNode && list.Tag != "!!null" {
			return nil, fmt.Errorf("%s:%d: expected a list of findings, each of which starts with \"- title:\"", file, list.Line)
		}
		for _, item := range list.Content {
			e, line, err := entryOf(item)
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", file, line, err)
			}
			entries = append(entries, e)
		}
	}
}

// field is one that an entry may have. It is either a text or a list.
type field struct {
	name  string
	text  *string
	list  *[]string
	check func(value string) error // nil = any value is allowed
}

func (e *Entry) fields() []field {
	return []field{
		{name: "title", text: &e.Title}, {name: "reason", text: &e.Reason}, {name: "link", text: &e.Link}, {name: "store", text: &e.Store},
		{name: "since", text: &e.Since, check: checkVersion}, {name: "fixed-in", text: &e.FixedIn, check: checkVersion},
		{name: "symptoms", list: &e.Symptoms, check: checkSymptom}, {name: "says", text: &e.Says},
		{name: "needs", list: &e.Needs, check: oneOf(symptom.Circumstances())}, {name: "settings", list: &e.Settings},
		{name: "file-systems", list: &e.FileSystems, check: oneOf([]string{"ext4", "xfs", "posix"})},
	}
}

// entryOf reads an entry. line is that of the error.
func entryOf(item *yaml.Node) (e Entry, line int, err error) {
	if item.Kind != yaml.MappingNode {
		return e, item.Line, errors.New("expected a finding with the fields title, reason, and symptoms")
	}
	var names, given []string
	for _, f := range e.fields() {
		names = append(names, f.name)
	}
	for pair := range slices.Chunk(item.Content, 2) {
		name := pair[0].Value
		if slices.Contains(given, name) {
			return e, pair[0].Line, fmt.Errorf("%s is given twice; each finding starts with a dash", name)
		}
		given = append(given, name)
		if !slices.Contains(names, name) {
			return e, pair[0].Line, fmt.Errorf("unknown field %q; allowed: %s", name, strings.Join(names, ", "))
		}
		if err := e.fields()[slices.Index(names, name)].read(pair[1]); err != nil {
			return e, pair[0].Line, fmt.Errorf("%s: %w", name, err)
		}
	}
	switch {
	case e.Title == "":
		err = errors.New("this finding needs a title")
	case e.Reason == "":
		err = fmt.Errorf("%q needs a reason: say why it is accepted", e.Title)
	case len(e.Symptoms) == 0:
		err = fmt.Errorf("%q needs symptoms", e.Title)
	}
	return e, item.Line, err
}

func (f field) read(content *yaml.Node) error {
	items := []*yaml.Node{content}
	if f.list != nil && content.Kind == yaml.SequenceNode {
		items = content.Content
	}
	for _, item := range items {
		value := strings.TrimSpace(item.Value)
		switch {
		case item.Kind != yaml.ScalarNode:
			return errors.New("expected a string; put it in quotes if it has a colon or brackets")
		case item.Tag == "!!null" || value == "":
			continue
		case f.check != nil && f.check(value) != nil:
			return f.check(value)
		case f.list != nil:
			*f.list = append(*f.list, value)
		default:
			*f.text = value
		}
	}
	return nil
}

func oneOf(allowed []string) func(string) error {
	return func(value string) error {
		if slices.Contains(allowed, value) {
			return nil
		}
		return fmt.Errorf("unknown value %q; allowed: %s", value, strings.Join(allowed, ", "))
	}
}

func checkVersion(value string) error {
	if isVersion(value) {
		return nil
	}
	return fmt.Errorf("%q is not a version such as 3.7 or 3.7.4", value)
}

func checkSymptom(value string) error {
	if subject, key, _ := strings.Cut(value, ": "); key != "" && !strings.Contains(subject, "*") {
		return nil
	}
	return fmt.Errorf("%q is not a symptom such as \"crash: MESSAGE\"; copy it from the accept.yaml of a hunt", value)
}

// Text returns an entry as a file has it, below a comment.
func (e *Entry) Text(comment string) string {
	var b strings.Builder
	for line := range strings.Lines(comment) {
		b.WriteString("# " + strings.TrimSpace(line) + "\n")
	}
	encoder := yaml.NewEncoder(&b)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode([]*Entry{e}), encoder.Close()); err != nil {
		panic("accepted: an entry is made of texts: " + err.Error())
	}
	return b.String()
}

// The words that can take the place of a file's name.
const (
	Known = "known" // the built-in entries
	None  = "none"  // not even those
)

// LoadNamed returns the entries of some files, and the built-in ones if one of the names is Known.
func LoadNamed(files []string) (entries []Entry, err error) {
	for _, file := range files {
		if file == None || file == Known {
			continue
		}
		more, err := Load(file)
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
	if slices.Contains(files, Known) {
		entries = append(entries, BuiltIn()...)
	}
	return entries, nil
}

// LoadAll is LoadNamed for a hunt of an unmodified release, which has the built-in entries unless one of the names is None.
func LoadAll(files []string) (entries []Entry, err error) {
	if !slices.Contains(files, None) {
		files = append(slices.Clip(files), Known)
	}
	return LoadNamed(files)
}

// IsBuiltIn reports whether an entry is that of one of etcd's known bugs, and not the user's.
func (e Entry) IsBuiltIn() bool {
	return slices.ContainsFunc(BuiltIn(), func(own Entry) bool { return own.Title == e.Title && own.Link == e.Link })
}
