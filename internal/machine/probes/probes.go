// Package probes finds out which kinds of faults this machine allows in real time.
//
// Each probe tries the real mechanism, once per process and only when it is first needed. It returns nil, or a *capability.Lack.
package probes

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/sandbox"
)

func lacks(reason, remedy string) *capability.Lack {
	return &capability.Lack{Reason: reason, Remedy: remedy}
}

// The probes.
var (
	// Networks checks that a member can have its own network namespace.
	Networks = probe(tryNetworks)
	// Packets checks that IP packets between members can be dropped, duplicated, and reordered.
	Packets = probe(tryPackets)
	// Disks checks that a member can have its own FUSE file system.
	Disks = probe(tryDisks)
	// Clocks checks that a member's clocks can be changed.
	Clocks = probe(tryClocks)
	// Tracing checks that a simulation can run unmodified programs.
	Tracing = probe(tryTracing)
	// cpuidTraps checks that the tracer can hide features of the processor.
	cpuidTraps = probe(tryCPUIDTraps)
	// Limits checks that a running member's resource limits can be lowered. Every Linux allows that.
	Limits = probe(func(context.Context) error { return nil })
	// cpuLimits checks that a member can be moved to a cgroup that limits its CPU time.
	cpuLimits = probe(tryCPULimits)
)

// Containers checks that a member can run in an image, at a private address.
func Containers() error {
	lack := capability.LackOf(containers())
	if lack == nil {
		return nil
	}
	return new(lack.Or("start the cluster with docker compose up, and measure it with bench --endpoints"))
}

var containers = probe(tryContainers)

// simulation checks the platform, and that the go command is in PATH. It doesn't remember its result.
func simulation() error {
	if lack := SimulationOn(platform.Name, runtime.GOARCH); lack != nil {
		return lack
	}
	if _, err := exec.LookPath("go"); err != nil {
		return lacks("simulated programs are built with Go, which isn't in PATH", "install it from https://go.dev/dl")
	}
	return nil
}

// SimulationOn returns why a platform can't simulate, or nil.
func SimulationOn(system, processor string) *capability.Lack {
	if system == "linux" && processor == "amd64" {
		return nil
	}
	return lacks("it needs linux/amd64, and this is "+system+"/"+processor, "use a container or a virtual machine, or run in real time")
}

// probeTimeout is generous, so that a busy machine isn't mistaken for one that lacks the capability.
const probeTimeout = time.Minute

// probe returns a function that tries a Linux feature on its first call, and remembers the result.
func probe(try func(context.Context) error) func() error {
	return sync.OnceValue(func() error {
		if !platform.Linux {
			return lacks("Linux is required, and this is "+platform.Name, "use a Linux machine or virtual machine")
		}
		ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
		defer cancel()
		return try(ctx)
	})
}

func tryNetworks(ctx context.Context) error {
	if err := netns.Try(ctx); err != nil {
		return diagnoseNamespaces(err, platform.ReadProc)
	}
	return nil
}

func tryContainers(ctx context.Context) error {
	if err := Networks(); err != nil {
		return err
	}
	if err := netns.TryAddress(ctx); err != nil {
		return cmp.Or(probeFailure(err), lacks(oneLine(err), "load the kernel modules veth and tcp_diag"))
	}
	err := container.Try(ctx)
	switch masked := maskedProc(platform.ReadProc); {
	case err == nil:
		return nil
	case masked != nil && mentions(err, "mount /proc"):
		return masked
	}
	return diagnoseNamespaces(err, platform.ReadProc)
}

func tryTracing(context.Context) error {
	if err := sandbox.Try(); err != nil {
		return diagnoseTracing(err, platform.ReadProc)
	}
	return nil
}

func tryCPUIDTraps(context.Context) error {
	if sandbox.TrapsCPUID() {
		return nil
	}
	return lacks("this CPU or virtual machine can't trap CPUID", "tracing still works, and results say so if a server's runs aren't deterministic")
}

func tryPackets(context.Context) error { return both(Networks(), tryDevice(netns.TunnelDevice, "tun")) }

func tryDisks(ctx context.Context) error {
	err := disk.Try(ctx)
	if err == nil {
		return nil
	}
	noDevice := tryDevice(disk.Device, "fuse")
	if noDevice != nil && mentions(err, disk.Device) { // the namespace was created, or the device wouldn't have been opened
		return noDevice
	}
	return both(diagnoseNamespaces(err, platform.ReadProc), noDevice)
}

func tryClocks(ctx context.Context) error {
	if err := clocks.Supported(); err != nil {
		return lacks(err.Error(), "use an amd64 machine")
	}
	if err := clocks.Try(ctx); err != nil {
		return diagnoseClocks(err)
	}
	return nil
}

// tryCPULimits limits a shell that waits for input.
func tryCPULimits(ctx context.Context) error {
	input, writer, err := os.Pipe()
	if err != nil {
		return inconclusive(err)
	}
	defer input.Close()
	defer writer.Close()
	shell, err := procs.Start(procs.Command{Name: "a shell", Path: "/bin/sh", Args: []string{"-c", "read line"}, Stdin: input, Log: os.DevNull})
	if err != nil {
		return inconclusive(err)
	}
	limitErr := shell.Limit("cpu")
	if err := errors.Join(shell.Lift(), shell.Kill(ctx)); err != nil {
		return inconclusive(err)
	}
	if limitErr != nil {
		return diagnoseCgroups(limitErr)
	}
	return nil
}
