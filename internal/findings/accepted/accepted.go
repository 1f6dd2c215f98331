// Package accepted has the findings that a team knows of, so that runs and hunts don't fail because of them, and hunts spend no time on them.
//
// An entry is narrow on purpose. It only covers a run with one of its symptoms that also had everything that the bug needs. Another bug with
// the same symptom but other needs sooner or later shows in a run that the entry doesn't cover.
package accepted

import (
	"cmp"
	"go/version"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
)

// Entry is one accepted finding. All fields from Store on limit the runs that it covers.
type Entry struct {
	Title  string `yaml:"title"`
	Reason string `yaml:"reason"`
	Link   string `yaml:"link,omitempty"`

	Store   string `yaml:"store,omitempty"`
	Since   string `yaml:"since,omitempty"`    // the first version that has the bug
	FixedIn string `yaml:"fixed-in,omitempty"` // the first one that doesn't
	// Symptoms are as NameOf writes them, and * stands for any text. One of them is enough.
	Symptoms    []string `yaml:"symptoms"`
	Says        string   `yaml:"says,omitempty"`              // a part of the check's sentence, or of the member's last lines
	Needs       []string `yaml:"needs,omitempty,flow"`        // circumstances, all of which the run had
	Settings    []string `yaml:"settings,omitempty,flow"`     // names of settings, none of which had its default
	FileSystems []string `yaml:"file-systems,omitempty,flow"` // one of which the run had
}

// Seen is a symptom, with the setup of its run.
type Seen struct {
	*symptom.Symptom
	Store, Version string
	Settings       []string // the names of those that weren't the defaults
	FileSystem     string
	// Described says that a target file describes the store. Etcd is then the version of its server, if that has turned out to be etcd.
	Described bool
	Etcd      string
}

// Find returns the first entry that covers a symptom, or nil.
func Find(entries []Entry, seen Seen) *Entry {
	for i := range entries {
		if e := &entries[i]; e.covers(seen) && !(seen.Described && e.IsBuiltIn()) { // even if its store is called etcd
			return e
		}
	}
	if seen.Etcd == "" {
		return nil
	}
	// A target file's settings needn't be etcd's flags.
	return Find(entries, Seen{Symptom: seen.Symptom, Store: "etcd", Version: seen.Etcd, FileSystem: seen.FileSystem})
}

func (e *Entry) covers(seen Seen) bool {
	says := func(line string) bool { return strings.Contains(line, e.Says) }
	return cmp.Or(e.Store, seen.Store) == seen.Store && e.affects(seen.Version) &&
		e.Names(NameOf(seen.Symptom)) &&
		(says(seen.First) || slices.ContainsFunc(seen.Log, says)) &&
		!slices.ContainsFunc(e.Needs, func(need string) bool { return !seen.Met(need) }) &&
		!slices.ContainsFunc(e.Settings, func(name string) bool { return !slices.Contains(seen.Settings, name) }) &&
		(len(e.FileSystems) == 0 || slices.Contains(e.FileSystems, seen.FileSystem))
}

// Names reports whether the entry has a symptom, which is given as NameOf writes it.
func (e *Entry) Names(symptom string) bool {
	return slices.ContainsFunc(e.Symptoms, func(pattern string) bool { return matches(pattern, symptom) })
}

// affects reports whether a version has the bug. If the entry names versions, one that can't be compared with them doesn't.
func (e *Entry) affects(v string) bool {
	if e.Since+e.FixedIn == "" {
		return true
	}
	return isVersion(v) && (e.Since == "" || compare(v, e.Since) >= 0) && (e.FixedIn == "" || compare(v, e.FixedIn) < 0)
}

// Versions of stores are ordered like those of Go.
func asGo(v string) string    { return "go" + strings.TrimPrefix(v, "v") }
func isVersion(v string) bool { return version.IsValid(asGo(v)) }
func compare(a, b string) int { return version.Compare(asGo(a), asGo(b)) }

// knownPrefix begins the name of a symptom that is a known bug.
const knownPrefix = "known: "

// NameOf names a symptom in terms that stay the same in later releases of Whitewater. A known bug goes by its own name, so that no entry for
// another bug covers it.
func NameOf(s *symptom.Symptom) string {
	if s.Known != nil {
		return knownPrefix + s.Known.Bug
	}
	return s.Subject + ": " + s.Key
}

// matches reports whether a name fits a pattern. The * of a method's receiver, as in (*Tx).Bucket, only stands for itself.
func matches(pattern, name string) bool {
	expression := strings.NewReplacer(`\(\*`, `\(\*`, `\*`, `.*`).Replace(regexp.QuoteMeta(pattern))
	fits, _ := regexp.MatchString(`(?s)^`+expression+`$`, name) // only invalid UTF-8 is an error, and no name has that
	return fits
}
