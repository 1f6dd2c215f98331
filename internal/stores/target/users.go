package target

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// userSwitch matches the programs with which a command line or a script starts a server as another user, or gives it its files.
var userSwitch = regexp.MustCompile(`(?m)(^|[\s/;&|('"])(sudo|doas|su|runuser|setpriv|gosu|su-exec|chpst|setuidgid|chown)\s`)

// switchesUser reports whether the members' command, or a script that it names, has one of those programs.
func (s *Store) switchesUser() bool {
	if s.Compose != nil { // the users of a container are all the same one outside of it
		return false
	}
	return userSwitch.MatchString(strings.Join(s.Command, " ")) || slices.ContainsFunc(s.Command, func(word string) bool {
		name, isOwn := strings.CutPrefix(word, "{here}/")
		return isOwn && userSwitch.Match(scriptAt(filepath.Join(s.Folder, name)))
	})
}

// scriptAt returns the beginning of a file, or nil unless it is a readable text.
func scriptAt(path string) []byte {
	const maxBytes = 64 << 10
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, maxBytes)) // a directory has none
	if slices.Contains(text, 0) {
		return nil
	}
	return text
}

// letUsersPass lets members that run as another user reach their directories through the run's private one, until restoreMode. The run's
// other files are made private one by one, as the members' logs always are.
func (r *system) letUsersPass() error {
	info, err := os.Stat(r.spec.Dir)
	if err != nil || info.Mode().Perm()&0o001 != 0 || !r.switchesUser() {
		return err
	}
	entries, err := os.ReadDir(r.spec.Dir)
	for _, entry := range entries {
		if path := filepath.Join(r.spec.Dir, entry.Name()); entry.Type().IsRegular() {
			err = errors.Join(err, os.Chmod(path, 0o600))
		}
	}
	if err != nil {
		return err
	}
	r.ownMode = info.Mode().Perm()
	return os.Chmod(r.spec.Dir, r.ownMode|0o011)
}

// restoreMode makes the run's directory private again.
func (r *system) restoreMode() error {
	if r.ownMode == 0 {
		return nil
	}
	return os.Chmod(r.spec.Dir, r.ownMode)
}
