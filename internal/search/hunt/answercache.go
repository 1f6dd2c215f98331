package hunt

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// answerCache has what builds have answered to the test programs of the corpus.
//
// Later hunts run those programs again, so a hunt on the main branch leaves the answers that a gate needs of its base. Stored answers only
// ever save a run: a difference is confirmed with new ones.
type answerCache struct {
	dir     string // "" = the hunt stores no programs
	search  *generate.Search
	unsaved map[string]program.Transcript // by their paths
	met     map[string]bool               // the names of the programs that have been in the corpus during this call
}

const (
	maxCachedBuilds  = 4
	answersExtension = ".json.gz"
)

func newAnswerCache(opts Options, search *generate.Search) *answerCache {
	c := &answerCache{search: search, unsaved: map[string]program.Transcript{}, met: map[string]bool{}}
	if opts.Space.Programs != "" && opts.Space.Corpus != "" && opts.Code != nil {
		c.dir = filepath.Join(opts.Store.Root, "answers")
		for _, name := range search.KeptPrograms() {
			c.met[name] = true
		}
	}
	return c
}

// path returns the file with a build's answers to a program, or "" if they aren't cached.
func (c *answerCache) path(s *scenarios.Scenario, build string) string {
	if c.dir == "" || build == "" {
		return ""
	}
	name := c.search.KeptProgram(s)
	if name == "" {
		return ""
	}
	c.met[name] = true
	return filepath.Join(c.dir, fmt.Sprintf("%.8x", sha256.Sum256([]byte(build))), name+answersExtension)
}

// put takes a build's answers, if their program is in the corpus.
func (c *answerCache) put(s *scenarios.Scenario, build string, t program.Transcript) {
	if path := c.path(s, build); path != "" {
		c.unsaved[path] = t
	}
}

// get returns the answers that a build has given to a program in an earlier hunt, or nil.
func (c *answerCache) get(s *scenarios.Scenario, build string) (t program.Transcript) {
	file, err := os.Open(c.path(s, build))
	if err != nil {
		return nil
	}
	defer file.Close()
	text, err := gzip.NewReader(file)
	if err != nil || json.NewDecoder(text).Decode(&t) != nil || !answers.Complete(t, s) {
		return nil
	}
	return t
}

// save stores the new answers, and removes those to programs that have left the corpus.
func (c *answerCache) save() error {
	if c.dir == "" {
		return nil
	}
	var errs []error
	kept := c.search.KeptPrograms()
	for path, t := range c.unsaved {
		if !slices.Contains(kept, strings.TrimSuffix(filepath.Base(path), answersExtension)) {
			continue
		}
		var packed bytes.Buffer
		text := gzip.NewWriter(&packed)
		errs = append(errs, json.NewEncoder(text).Encode(t), text.Close())
		errs = append(errs, campaign.Save(path, packed.Bytes()))
	}
	clear(c.unsaved)
	builds, _ := os.ReadDir(c.dir) // there may be none
	for name := range c.met {
		if slices.Contains(kept, name) {
			continue
		}
		delete(c.met, name)
		for _, build := range builds {
			errs = append(errs, os.RemoveAll(filepath.Join(c.dir, build.Name(), name+answersExtension)))
		}
	}
	return errors.Join(append(errs, c.forgetOldBuilds(builds))...)
}

func (c *answerCache) forgetOldBuilds(builds []os.DirEntry) (err error) {
	age := func(build os.DirEntry) int64 {
		if info, err := build.Info(); err == nil {
			return -info.ModTime().UnixNano()
		}
		return 0
	}
	slices.SortFunc(builds, func(a, b os.DirEntry) int { return cmp.Compare(age(a), age(b)) })
	for _, build := range builds[min(len(builds), maxCachedBuilds):] {
		err = errors.Join(err, os.RemoveAll(filepath.Join(c.dir, build.Name())))
	}
	return err
}
