// Package container runs a program in the file system of an image, without a container engine and without root.
//
// A Spec describes the container both for real time, where Launcher starts it in new namespaces, and for the tracer. It travels in an
// environment variable, so that no file gets the secrets in it. A container keeps its program from changing other files by accident, but
// isn't a security boundary.
package container

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

const (
	// Program stands for the program that runs a container. Its first argument names the variable that has the Spec. Any further ones
	// replace Spec.Command.
	Program = "whitewater-container"
	// InitName is the process name of a container's init process in real time.
	InitName = role.Container
	// StateDir is the directory for the states of containers, in the working directory of Program.
	StateDir = "containers"
)

// Spec describes a container.
type Spec struct {
	Name  string // of its state, which has the writable layer and the private copies, and is kept across restarts
	Image string // the directory with the image's files

	Entrypoint, Command, Env []string
	Dir, Hostname            string
	User                     User
	OpenStdin                bool `json:",omitempty"` // reading the standard input blocks, instead of reaching its end

	Ports []int `json:",omitempty"` // a process that listens on one of them is a server, for which a graceful stop waits

	Files  map[string]File // by path; they are written before each start
	Mounts []Mount         // parents come first
}

// User is the one as whom a container starts, and who owns all files there. On the host, it is the user who runs Whitewater.
type User struct{ UID, GID int }

// File is a text file.
type File struct {
	Text string
	Mode fs.FileMode // 0 = 0644
}

// Mount is a file or directory that takes the place of the image's.
type Mount struct {
	Kind     Kind
	Source   string `json:",omitempty"`
	Target   string // an absolute path that doesn't lead through any of the image's symbolic links
	ReadOnly bool   `json:",omitempty"`
	File     File   `json:",omitzero"` // of the kind Text
}

// Kind says what the source of a Mount is.
type Kind string

// The kinds of mounts.
const (
	// Volume is a directory below the working directory of Program.
	Volume Kind = "volume"
	// Host is a file or directory of the host, which is always mounted read-only.
	Host Kind = "host"
	// Copy is a private copy of one. Without a source, it is an empty directory.
	Copy Kind = "copy"
	// Text is a file that only exists in memory, because it may be a secret.
	Text Kind = "text"
	// Temporary is a tmpfs, which is empty at each start.
	Temporary Kind = "tmpfs"
)

// Encode returns the value of a variable that has the spec.
func (s *Spec) Encode() string {
	text, _ := json.Marshal(s) // it only has texts
	return string(text)
}

// Lookup returns the spec that the arguments of Program ask for.
func Lookup(args []string) (*Spec, error) {
	if len(args) == 0 {
		return nil, fmt.Errorf("%s needs the name of a variable", Program)
	}
	s := new(Spec)
	if err := json.Unmarshal([]byte(os.Getenv(args[0])), s); err != nil {
		return nil, fmt.Errorf("read the container in %s: %w", args[0], err)
	}
	if len(args) > 1 {
		s.Command = args[1:]
	}
	return s, nil
}

// Args returns the container's whole command line.
func (s *Spec) Args() []string { return slices.Concat(s.Entrypoint, s.Command) }

// VolumeAt returns the path below the working directory of Program at which a file of the container really is, if it is on a volume.
func (s *Spec) VolumeAt(path string) (string, bool) {
	m, rest := s.mountAt(path)
	return filepath.Join(m.Source, rest), m.Kind == Volume
}

// HostPathOf returns the file of the host that a file of the container shows, or has started as, if there is one.
func (s *Spec) HostPathOf(path string) (string, bool) {
	m, rest := s.mountAt(path)
	return filepath.Join(m.Source, rest), m.Kind == Host || m.Kind == Copy && m.Source != ""
}

// SameMount reports whether two files of the container are on the same mount.
func (s *Spec) SameMount(a, b string) bool {
	first, _ := s.mountAt(a)
	second, _ := s.mountAt(b)
	return first == second
}

// mountAt returns the innermost mount that has a path, and the rest of that path. It returns the zero value for a file of the image.
func (s *Spec) mountAt(path string) (Mount, string) {
	for _, m := range slices.Backward(s.Mounts) {
		if rest, found := strings.CutPrefix(path, m.Target); found && (rest == "" || rest[0] == '/') {
			return m, rest
		}
	}
	return Mount{}, ""
}
