//go:build !whitewater_portable

package kernel

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/ptrace"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/sandbox"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/vdso"
)

const (
	// bootTime is when the simulated hosts were switched on, which is where their monotonic clocks begin.
	bootTime = (wire.Epoch - 24*60*60) * int64(time.Second)
	// maxStartDelay keeps members that are started together from seeding their random timeouts with the same time.
	maxStartDelay = int64(20 * time.Millisecond)
	// vdsoFile is the file of the sandbox that each program maps as its vDSO.
	vdsoFile = "/dev/vdso"
)

func (k *kernel) loadConfig() {
	const ignore, noChildStops = 1, 1
	for _, signal := range []unix.Signal{unix.SIGTERM, unix.SIGQUIT} { // these also arrive as frames, at a simulated time
		changeOwnAction(signal, func(action *ptrace.SignalAction) { action.Handler = ignore })
	}
	changeOwnAction(unix.SIGCHLD, func(action *ptrace.SignalAction) { *action = ptrace.SignalAction{Flags: noChildStops} })
	must(unix.PthreadSigmask(unix.SIG_SETMASK, &unix.Sigset_t{}, nil)) // the conductor may have passed on a mask
	for fd := wire.Root; fd <= wire.Trace; fd++ {
		unix.CloseOnExec(fd)
	}
	stage, err := os.Readlink(wire.RootPath)
	must(err)
	dir, err := unix.Getwd()
	must(err)
	k.stage, k.dir = stage, cmp.Or(strings.TrimPrefix(dir, stage), "/")
	text, err := os.ReadFile(stage + tracer.ConfigFile)
	must(err)
	must(json.Unmarshal(text, &k.config))
}

// boot starts the program, and stops it before its first instruction.
func (k *kernel) boot() {
	name := filepath.Base(os.Args[0])
	k.journal.open(k, name)
	k.timing = k.start.Timing
	k.reseed(k.start.Seed)
	command := sandbox.Command{Args: slices.Concat(k.config.Commands[name], os.Args[1:]), Env: k.environment(), Dir: k.dir}
	var err error
	if command.Args[0] == container.Program {
		k.container, err = container.Lookup(command.Args[1:])
		must(err)
	}
	k.sandbox, err = sandbox.New(&k.session, k.stage+tracer.ReportsDir, k.user())
	must(err)
	if k.container != nil {
		command = k.useContainer()
	} else {
		k.buildRoot()
	}
	k.createVDSO()
	const firstPID, spacing, pidRange = 1000, 397, 20_000 // stores seed random numbers with their PIDs, and children need room
	command.PID, command.Filters = firstPID+int(k.start.PID)*spacing%pidRange, append(command.Filters, seccompFilter())
	first, err := k.sandbox.Start(command)
	if errors.Is(err, sandbox.ErrExec) {
		giveUp(err.Error(), "check the command, and build the program if it doesn't exist yet")
	}
	must(err)
	k.processor.start(k.config.RealCPUID)
	k.watchdog.start()
	k.main = k.addProcess(nil)
	k.main.addThread(first, func(t *thread) {
		t.openStandardStreams()
		t.prepareProgram()
		t.sleep(k.rng.Int64N(maxStartDelay))
	})
}

// environment returns that of the program. It reads /proc, because Go drops a command's variable if the conductor has one with the same name.
func (k *kernel) environment() (env []string) {
	text, err := os.ReadFile("/proc/self/environ")
	must(err)
	given := strings.Split(strings.TrimSuffix(string(text), "\x00"), "\x00")
	for _, variable := range k.config.ConductorEnv {
		if i := slices.Index(given, variable); i >= 0 {
			given = slices.Delete(given, i, i+1)
		}
	}
	seen := map[string]bool{}
	for _, variable := range slices.Concat(given, k.config.Env) {
		name, _, _ := strings.Cut(variable, "=")
		if !seen[name] {
			env, seen[name] = append(env, variable), true
		}
	}
	return env
}

// buildRoot gives the program the host's files, with the simulation's own directories on top.
func (k *kernel) buildRoot() {
	s := k.sandbox
	entries, err := os.ReadDir("/")
	must(err)
	links := append([]string{tracer.HereLink}, k.config.Links...)
	for _, entry := range entries {
		if name := "/" + entry.Name(); k.onHost(name) && !slices.Contains(links, name) {
			s.Share(name, name)
		}
	}
	for _, name := range append(links, k.topDirectory()) {
		if name != "/" && !slices.Contains(tracer.TempDirs, name) {
			s.Share(k.stage+name, name)
		}
	}
	for _, device := range []string{"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"} {
		s.Share(device, device)
	}
	s.Symlink("/proc/self/fd", "/dev/fd")
	for fd, name := range standardStreams {
		s.Symlink("fd/"+strconv.Itoa(fd), name)
	}
	for _, dir := range tracer.TempDirs {
		own := filepath.Join(k.stage, "tmp", "host-"+k.hostName(), dir)
		must(os.MkdirAll(own, 0o777))
		if info, err := os.Lstat(dir); dir == "/tmp" || err == nil && info.IsDir() {
			s.Share(own, dir)
		}
	}
	for _, name := range k.config.SharedTemp {
		s.Share(name, name)
	}
	s.Mkdir(k.dir)
	k.describeHardware()
}

// topDirectory returns the first part of the program's directory. It has the directories of all members.
func (k *kernel) topDirectory() string {
	name, _, _ := strings.Cut(k.dir[1:], "/")
	return "/" + name
}

// onHost reports whether a clean, absolute path leads to a file that exists outside of the simulation.
func (k *kernel) onHost(path string) bool {
	if k.container != nil { // its image is known by its ID
		_, isOfHost := k.container.HostPathOf(path)
		return isOfHost
	}
	contains := func(dir string) bool { return within(path, dir) }
	simulated := path == "/" || slices.ContainsFunc(tracer.TempDirs, contains) ||
		slices.ContainsFunc([]string{"/proc", "/sys", "/dev", k.topDirectory()}, contains)
	return !simulated || slices.ContainsFunc(k.config.SharedTemp, contains)
}

// within reports whether a path is a directory, or is below it.
func within(path, dir string) bool {
	rest, found := strings.CutPrefix(path, dir)
	return found && (rest == "" || rest[0] == '/')
}

func (k *kernel) hostName() string { return unix.ByteSliceToString(k.start.Host[:]) }

func (k *kernel) createVDSO() {
	file, err := os.Create(k.sandbox.Outside(vdsoFile))
	must(err)
	defer file.Close()
	must(file.Truncate(vdso.Size))
	memory, err := unix.Mmap(int(file.Fd()), 0, vdso.Size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	must(err)
	k.clock = vdso.Write(memory)
	k.clock.Now, k.clock.MonotonicOffset = k.start.Now, -bootTime
}

var standardStreams = []string{"/dev/stdin", "/dev/stdout", "/dev/stderr"}

func (t *thread) openStandardStreams() {
	t.adoptFile(0, unix.O_RDONLY)
	t.adoptFile(1, unix.O_WRONLY|unix.O_APPEND)
	t.process.install(2, t.process.descriptors[1])
	if c := t.kernel.container; c != nil && c.OpenStdin {
		t.process.install(0, &openFile{object: &pipeEnd{pipe: &pipe{}}, flags: unix.O_RDONLY})
	}
	if t.kernel.start.Streams {
		s := &socket{kernel: t.kernel, id: wire.StreamsID, family: unix.AF_UNIX, kind: unix.SOCK_STREAM, state: connected}
		t.kernel.sockets[s.id] = s
		t.process.install(0, &openFile{object: standardStream{s}, flags: unix.O_RDONLY})
		t.process.install(1, &openFile{object: standardStream{s}, flags: unix.O_WRONLY})
	}
}

// standardStream is one direction of a client program's connection to the harness. To the program, it is a pipe.
type standardStream struct{ *socket }

func (standardStream) fileType() uint32 { return unix.S_IFIFO }
func (standardStream) close()           {}
