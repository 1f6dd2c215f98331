package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// binary is an etcd server program, with its version and flags. Flags come and go between versions, so the program is
// asked for them.
type binary struct {
	path    string
	env     []string // makes this binary run as an etcd server
	version string
	help    string
	tools   *cluster.Tools
}

// askTimeout limits one call of the program. Starting one can take seconds on a busy machine.
const askTimeout = time.Minute

// ask runs the program to get its version and flags. "" is the current binary.
func ask(ctx context.Context, tools *cluster.Tools, path string) (*binary, error) {
	b := &binary{path: path, tools: tools}
	environment := func(err error, hint string) error {
		return &cluster.EnvironmentError{Doing: "ask " + b.path + " for its version", Err: err, Hint: hint}
	}
	hint := "the binary must be an etcd server"
	if path == "" {
		self, err := os.Executable()
		if err != nil {
			return nil, environment(err, "")
		}
		b.path, b.env = self, []string{member.Env + "=1"}
	}
	found, err := exec.LookPath(b.path)
	if err != nil {
		return nil, environment(err, hint)
	}
	if b.path, err = filepath.Abs(found); err != nil {
		return nil, environment(err, "")
	}
	out, err := b.run(ctx, "--version")
	if err != nil {
		return nil, environment(err, hint)
	}
	match := regexp.MustCompile(`(?m)^etcd Version: (\S+)`).FindStringSubmatch(out)
	if match == nil {
		return nil, environment(fmt.Errorf("it prints %q", firstLine(out)), hint)
	}
	b.version = match[1]
	if b.help, err = b.run(ctx, "--help"); err != nil {
		return nil, environment(err, "")
	}
	return b, nil
}

// run returns the program's output. It has a time limit, because it may not be etcd.
func (b *binary) run(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	out, err := b.tools.Run(ctx, machine.Command{Path: b.path, Args: args, Env: b.env})
	if err != nil && ctx.Err() == nil {
		err = errors.New(firstLine(err.Error()))
	}
	return out, err
}

// has reports whether the help lists the flag.
func (b *binary) has(flag string) bool {
	_, rest, found := strings.Cut(b.help, flag)
	for found {
		if rest == "" || !strings.ContainsAny(rest[:1], "-abcdefghijklmnopqrstuvwxyz0123456789") {
			return true
		}
		_, rest, found = strings.Cut(rest, flag)
	}
	return false
}

// accepts reports whether the program accepts a flag that its help may not list. etcd checks all flags before it prints its
// version.
func (b *binary) accepts(ctx context.Context, flag string) bool {
	_, err := b.run(ctx, flag, "--version")
	return err == nil
}

// first returns the first flag that the program has, or "".
func (b *binary) first(flags ...string) string {
	if i := slices.IndexFunc(flags, b.has); i >= 0 {
		return flags[i]
	}
	return ""
}

// atLeast reports whether the program has this version or a newer one; 3, 5 and 3, 5, 7 are possible. An unknown
// version counts as older.
func (b *binary) atLeast(version ...int) bool {
	parts := strings.FieldsFunc(b.version, func(r rune) bool { return r == '.' || r == '-' })
	for i, want := range version {
		if i == len(parts) {
			return false
		}
		if has, err := strconv.Atoi(parts[i]); err != nil || has != want {
			return err == nil && has > want
		}
	}
	return true
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return line
}
