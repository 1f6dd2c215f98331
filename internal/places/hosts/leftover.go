package hosts

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
)

// The kinds of entries by which a run records an agent's folder before it is made, and that it is gone.
const (
	Created = "host folder"
	Removed = "removed host folder"
)

// leftover is an agent's folder, and how to reach its host.
type leftover struct {
	Host cluster.Host `json:"host"`
	Name string       `json:"name"`
}

func folderName() string { return "whitewater-run-" + rand.Text() }

var folderForm = regexp.MustCompile(`^whitewater-run-[A-Z0-9]+$`)

func (l leftover) record(own func(kind, what string) error, kind string) error {
	if own == nil {
		return nil
	}
	for _, path := range []*string{&l.Host.Key, &l.Host.Config} { // Remove may be called in another folder
		if whole, err := filepath.Abs(*path); err == nil && *path != "" && !strings.HasPrefix(*path, "~") {
			*path = whole
		}
	}
	note, err := json.Marshal(l)
	if err != nil {
		return err
	}
	return own(kind, string(note))
}

// Remove removes the folder of an entry of the kind Created from its host. It returns a line that says so, or "" if it was gone already.
func Remove(ctx context.Context, note string) (string, error) {
	var l leftover
	if err := json.Unmarshal([]byte(note), &l); err != nil || !folderForm.MatchString(l.Name) {
		return "", fmt.Errorf("%s %q: not created by Whitewater", Created, note)
	}
	const found = "whitewater: found"
	script := fmt.Sprintf(`d=%s/%s; if [ -d "$d" ]; then echo %q; rm -rf "$d"; fi`, folder(l.Host.Folder), l.Name, found)
	ssh := exec.CommandContext(ctx, "ssh", arguments(l.Host, script)...)
	ssh.WaitDelay = time.Second
	said, err := ssh.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("remove directory %s from %s: %w: %s", l.Name, l.Host.Address, err, strings.TrimSpace(string(said)))
	}
	if !strings.Contains(string(said), found) {
		return "", nil
	}
	return fmt.Sprintf("removed directory %s from %s", l.Name, l.Host.Address), nil
}
