package etcd

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// etcd logs keys, for example those of slow requests. Members with the user's data therefore write to a log that isn't kept, and the one that
// is kept has only what can't be a key or a value.
const privateLogName = "private.log"

// private reports whether the user's keys and values must not be kept.
func (s *system) private() bool { return s.data != nil && s.data.Private }

// keepPrivate makes sure that no copy of the data, and no whole log, outlives the run.
func (s *system) keepPrivate() (err error) {
	s.spec.KeepData = false
	for _, n := range s.nodes {
		n.Log = privateLogName
		n.Reason = func(tail []string) []string { return censorAll(lastwords.Excerpt(tail)) }
	}
	if s.spec.Own == nil {
		return nil
	}
	for _, pattern := range []string{"*/" + dataName, "*/" + privateLogName, snapshotName} {
		err = errors.Join(err, s.spec.Own(cluster.PrivateFiles, "nodes/"+pattern))
	}
	return err
}

// publishLog writes a member's usual log from its private one, if it has one.
func (n *node) publishLog() error {
	private, err := os.Open(filepath.Join(n.Dir, privateLogName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer private.Close()
	censored := func(line string) string { return censor(strings.TrimRight(line, "\r\n")) + "\n" }
	return procs.CopyLog(private, filepath.Join(n.Dir, logName), censored)
}

func censorAll(lines []string) (censored []string) {
	for _, line := range lines {
		censored = append(censored, censor(line))
	}
	return censored
}

var (
	// harmless matches the names of fields whose texts etcd makes itself.
	harmless = regexp.MustCompile(`^(level|ts|logger|caller|msg|error|stacktrace|took|duration|signal|.*-(id|version|duration|index|size|state))$`)
	// quotation matches how messages and errors quote data: from the first quote on, in parentheses as a path, or as hexadecimal bytes.
	quotation = regexp.MustCompile(`(?s)".*|\(/.*|\(hex\).*|\[\]byte\{.*`)
)

const leftOut = "…"

// censor returns a line of a log without anything that may be a key or a value. Of JSON, it keeps numbers and harmless fields.
func censor(line string) string {
	fields := json.NewDecoder(strings.NewReader(line))
	if open, err := fields.Token(); err != nil || open != json.Delim('{') {
		return quotation.ReplaceAllString(line, leftOut)
	}
	var kept [][]byte
	for fields.More() {
		token, err := fields.Token()
		name, _ := token.(string)
		var raw json.RawMessage
		if err != nil || fields.Decode(&raw) != nil {
			break // the line was cut off
		}
		var text string
		if isText := json.Unmarshal(raw, &text) == nil; isText && harmless.MatchString(name) {
			raw, _ = json.Marshal(quotation.ReplaceAllString(text, leftOut)) // a text always has a JSON form
		} else if bytes.ContainsAny(raw, `"[{`) {
			raw = []byte(`"` + leftOut + `"`)
		}
		key, _ := json.Marshal(name)
		kept = append(kept, append(append(key, ':'), raw...))
	}
	return "{" + string(bytes.Join(kept, []byte(","))) + "}"
}
