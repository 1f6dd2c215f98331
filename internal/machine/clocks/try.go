package clocks

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/role"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

func init() { role.Play(role.Clock, tick) }

// tick reads the clock until the process is killed.
func tick() (code int) {
	start := time.Now()
	for now := range time.Tick(time.Millisecond) {
		if now.Sub(start) > time.Minute { // it is killed much earlier
			break
		}
	}
	return 0
}

// Try changes the clock of a process of this same program, and returns why that isn't possible on this machine, or nil.
func Try(ctx context.Context) (err error) {
	if err := Supported(); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	folder, err := os.MkdirTemp("", "whitewater-clock-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	p, err := procs.Start(procs.Command{Name: "clock", Path: self, Env: []string{role.Clock + "=1"}, Log: filepath.Join(folder, "log")})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.Kill(context.WithoutCancel(ctx))) }()
	c, err := Open(ctx, p)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := c.Change(ctx, levers.Date, Change{Jump: time.Hour, Rate: 1}); err != nil {
		return err
	}
	for {
		if r, err := c.Read(levers.Date); err != nil || r.Ahead() >= time.Hour {
			return err
		}
		if sleep.For(ctx, time.Millisecond) != nil {
			return errors.New("a process doesn't see the changed time")
		}
	}
}
