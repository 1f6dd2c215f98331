package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/store"
)

// markdownSignature ends each Markdown file that a flag asks for, because nothing else tells it from a document of the user's.
const markdownSignature = "\n<!-- Written by Whitewater. -->\n"

// fingerprints match the files that Whitewater writes, by their format, and not those of other tools in the same format. The exports
// for elle and jepsen have none, because they look like Jepsen's own histories.
var fingerprints = map[string]*regexp.Regexp{
	"junit": regexp.MustCompile(`<property name="verdict" value="[A-Z ]+".*\s+<property name="exit_code"|<testsuite name="compare" .*\s+<properties>\s+<property name="verdict"`),
	"bench": regexp.MustCompile(`(?m)^Unit ok-ops/s `),
	"html": regexp.MustCompile(`^<!doctype html>\n<html lang="[\w-]+">\n<head>\n<meta charset="utf-8">\n` +
		`<meta http-equiv="Content-Security-Policy" .*\n<meta name="viewport" .*\n<meta name="color-scheme" `),
	"metrics":  regexp.MustCompile(`^# TYPE whitewater_`),
	"json":     regexp.MustCompile(`\n +"schema": "whitewater/`),
	"markdown": regexp.MustCompile(regexp.QuoteMeta(markdownSignature) + `$|^## (✅ PASS|❌ VIOLATION|📉 CLAIM MISSED|❔ UNKNOWN): `),
	"baseline": regexp.MustCompile(`^\{"schema":"whitewater/verdict/`),
	"schema":   regexp.MustCompile(`\n  "title": "Whitewater scenario"`),
	"jsonl":    regexp.MustCompile(`^\{"type":"meta","meta":`),
	"text":     regexp.MustCompile(`^` + history.ExportStart + `\n`),
	"edn":      regexp.MustCompile(`^.* :whitewater "` + history.ExportStart + `"`),
	"csv":      regexp.MustCompile(`^index,process,node,stage,f,key,`),
}

// checkReportPaths rejects a command line if one of its reports would replace another kind of file, or another of its reports.
func checkReportPaths(cmd *cobra.Command) error {
	flagOf := map[string]string{} // by path
	for _, c := range copyFlags {
		path, _ := cmd.Flags().GetString(c.flag) // it is empty if the command has no such flag
		if err := checkReplaceable(c.flag, path, c.format); err != nil {
			return err
		}
		absolute := followup.Absolute(path)
		if other := flagOf[absolute]; other != "" && path != "" && !strings.HasPrefix(absolute, "/dev/") {
			return usagef("--%s %s: --%s writes that file, too; choose another path", c.flag, path, other)
		}
		flagOf[absolute] = c.flag
	}
	return nil
}

// checkFindingsPage rejects a hunt if its page would replace a file of the user's. Beside an earlier hunt, the file is that hunt's page.
func checkFindingsPage(root string) error {
	hunts := huntStore(root)
	if isReplaceable(hunts.Page(), "html") || hunts.HasHunts() {
		return nil
	}
	return usagef("--store %s: a hunt would replace %s, which Whitewater didn't write; move it, or choose another directory", root, hunts.Page())
}

// checkReplaceable returns the error of a flag whose file isn't replaceable.
func checkReplaceable(flag, path, format string) error {
	switch {
	case isReplaceable(path, format):
		return nil
	case isInRun(path):
		return usagef("--%s %s: that file belongs to a stored run; choose another path", flag, path)
	}
	return usagef("--%s %s: the file exists, and isn't recognized as earlier output of this flag; remove it, or choose another path", flag, path)
}

// isReplaceable reports whether writing to a path loses nothing but Whitewater's earlier output in the same format. After a mistake such
// as `check --json history.edn`, the path has something that must not be lost.
func isReplaceable(path, format string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 || isDescriptor(path) {
		return true // writing reports any problem
	}
	fingerprint := fingerprints[format]
	return fingerprint != nil && !isInRun(path) && fingerprint.Match(bothEnds(path, info.Size()))
}

// isDescriptor reports whether a path stands for a file that the caller has opened, such as /dev/stdout.
func isDescriptor(path string) bool {
	return strings.HasPrefix(path, "/dev/std") || strings.HasPrefix(path, "/dev/fd/")
}

// isInRun reports whether a file is one of those that a stored run has recorded or written about itself.
func isInRun(path string) bool {
	resolved, err := filepath.EvalSymlinks(path)
	if err == nil {
		resolved, err = filepath.Abs(resolved)
	}
	if err != nil {
		return false
	}
	_, stored := store.EntryOf(filepath.Dir(resolved))
	return stored
}

// bothEnds returns the beginning and the end of a file, or all of a short one. What can't be read is left out.
func bothEnds(path string, size int64) []byte {
	const endBytes = 4096
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.MultiReader(io.LimitReader(file, endBytes), io.NewSectionReader(file, max(endBytes, size-endBytes), endBytes)))
	return text
}
