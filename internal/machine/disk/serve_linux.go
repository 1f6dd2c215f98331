//go:build !whitewater_portable

package disk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

const (
	startTimeout = 20 * time.Second // also on a busy machine
	requestBytes = 128 << 10
	// always is how long the kernel may remember names and attributes. Only the process changes them, and each one has a new mount.
	always = time.Hour
)

// Start starts a process that sees the folder through this disk. No earlier one may still run.
func (d *Disk) Start(c procs.Command) (*procs.Process, error) {
	program, err := exec.LookPath(c.Path)
	if err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(d.Folder, 0o700); err != nil {
		return nil, err
	}
	if err := d.revive(); err != nil {
		return nil, err
	}
	ours, theirs, err := procs.Pair()
	if err != nil {
		return nil, err
	}
	defer ours.Close()
	c.Args = append([]string{d.Folder, program}, c.Args...)
	c.Path, c.Env, c.Stdin, c.Mounts, c.Killed = self, append([]string{role.Disk + "=1"}, c.Env...), theirs, true, d.killed
	c.Refused = d.countStart()
	if c.Wrapper != nil {
		// A process in a new user namespace can't join the namespaces of another one, so the mount namespace is created after the wrapper.
		c.Wrapper, c.Mounts = slices.Concat(c.Wrapper, procs.Unshare("--mount")), false
	}
	proc, err := procs.Start(c)
	theirs.Close() // so that ours ends with the process
	if err != nil {
		return nil, err
	}
	if err := d.serve(ours, proc); err != nil {
		if errors.Is(err, procs.ErrEnded) {
			err = errors.New(strings.Join(append(proc.Tail(1), "no file system could be mounted"), ": "))
		}
		ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
		defer cancel()
		return nil, errors.Join(fmt.Errorf("start %s: %w", c.Name, err), proc.Kill(ctx))
	}
	return proc, nil
}

// serve receives the mount from the process, and serves it until the process has ended.
func (d *Disk) serve(process *net.UnixConn, tree *procs.Process) error {
	if err := process.SetDeadline(time.Now().Add(startTimeout)); err != nil {
		return err
	}
	fd, err := procs.Receive(process)
	if err != nil {
		return err
	}
	root, err := fs.NewLoopbackRoot(d.Folder)
	if err != nil {
		syscall.Close(fd)
		return err
	}
	timeout := always
	options := &fs.Options{EntryTimeout: &timeout, AttrTimeout: &timeout}
	options.MaxWrite, options.Logger = requestBytes, slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	options.MountOptions.Logger = options.Logger // the server has its own, which would write to the terminal
	// Otherwise, the kernel drops what it remembers of a file whenever the file's time has changed. A page that is being written is then read
	// back from the disk as it was before, and stays wrong in mappings of the file: etcd no longer finds what it has just written.
	options.ExplicitDataCacheControl = true
	ranges := &syncRanges{written: map[uint32]syncRange{}}
	ranges.RawFileSystem = fs.NewNodeFS(&node{root.(*fs.LoopbackNode), d, ranges}, options)
	server, err := fuse.NewServer(ranges, fmt.Sprintf("/dev/fd/%d", fd), &options.MountOptions)
	if err != nil {
		return err
	}
	unmounted := make(chan struct{})
	go func() {
		server.Serve()
		close(unmounted)
	}()
	if listener, err := procs.Receive(process); err == nil {
		go procs.ServeSyncs(listener, func() bool { return closed(unmounted) }, func() syscall.Errno { return d.syncAll(tree) })
	} else { // a container's own filter may be in the way
		d.missesSyncs.Store(true)
	}
	_, err = process.Write([]byte("!"))
	return err
}
