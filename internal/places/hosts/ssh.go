package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Dial connects to a host by SSH and starts an agent there. ssh's messages go to the file log. own is called with the agent's folder
// before it is made (see Created); nil = not needed.
func Dial(ctx context.Context, to cluster.Host, log string, own func(kind, what string) error) (*Host, error) {
	left := leftover{Host: to, Name: folderName()}
	if err := left.record(own, Created); err != nil {
		return nil, err
	}
	removed := func() error { return left.record(own, Removed) }
	h, err := join(ctx, to, left.Name, func(script string) (*Shell, error) { return overSSH(to, script, log, own) })
	switch {
	case err == nil:
		h.removed = removed
	case ctx.Err() == nil: // the host wasn't reached, or the script has ended by itself
		err = errors.Join(err, removed())
	}
	return h, err
}

func overSSH(to cluster.Host, script, log string, own func(kind, what string) error) (*Shell, error) {
	path, err := exec.LookPath("ssh")
	if err != nil {
		return nil, err
	}
	ssh, toHost, fromHost, err := procs.StartWithPipes(procs.Command{
		Name: "ssh to " + to.Address, Path: path, Args: arguments(to, script), Env: os.Environ(), Log: log, Own: own,
	})
	if err != nil {
		return nil, err
	}
	return &Shell{In: toHost, Out: fromHost, Done: ssh.Done(), Tail: ssh.Tail, End: func() error { return ssh.Kill(context.Background()) },
		Hint: "`ssh " + to.Address + "` must work without a password, and the host needs the same system and CPU architecture as this machine"}, nil
}

// arguments are ssh's. The connection is one of its own, so that its end is the agent's.
func arguments(to cluster.Host, script string) []string {
	args := []string{"-T", "-o", "BatchMode=yes", "-o", "ControlPath=none", "-o", "ClearAllForwardings=yes", "-o", "ConnectTimeout=10",
		"-o", "ServerAliveInterval=5", "-o", "ServerAliveCountMax=3", "-o", "RemoteCommand=none"}
	if to.Config != "" {
		args = append(args, "-F", to.Config)
	}
	if to.Port != 0 {
		args = append(args, "-p", strconv.Itoa(to.Port))
	}
	if to.User != "" {
		args = append(args, "-l", to.User)
	}
	if to.Key != "" {
		args = append(args, "-i", to.Key)
	}
	return append(args, "--", to.Address, forAnyShell(script))
}

// forAnyShell returns a command that has sh run a script, whatever the user's login shell is. Shells disagree about quotes: csh allows
// no line break between them, and expands "!". So such characters are written as octal escapes, which printf turns back.
func forAnyShell(script string) string {
	var escaped strings.Builder
	for _, c := range []byte(script) {
		if c < ' ' || c > '~' || strings.IndexByte("!\"$%'\\`", c) >= 0 {
			fmt.Fprintf(&escaped, `\%03o`, c)
		} else {
			escaped.WriteByte(c)
		}
	}
	return `exec sh -c 'eval "$(printf "` + escaped.String() + `")"'`
}
