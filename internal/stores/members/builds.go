package members

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// Build is one of the builds that members can run.
type Build struct {
	Place int    // among those of the driver
	Name  string // "" = the cluster has only one
}

// buildLine begins the line of a member's log that says which build it starts with.
const buildLine = "whitewater: this member starts with the build "

// UseBuild says which build the member's command stands for, from the next start on.
func (m *Member) UseBuild(b Build) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.build = b
}

// Build returns the build of the next start.
func (m *Member) Build() Build {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.build
}

// SetPath replaces the program, from the next start on.
func (m *Member) SetPath(path string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Path = path
}

// RunningBuild returns the build that the member's process was started from, or an error if that process has ended.
func (m *Member) RunningBuild() (Build, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.proc == nil {
		return Build{}, fmt.Errorf("%s was never started", m.Name)
	}
	if _, ended := m.proc.Exit(); ended {
		return Build{}, fmt.Errorf("%s isn't running: its process has ended", m.Name)
	}
	return m.startedBuild, nil
}

// Programs describes what the processes of a running member execute, or returns "" if its machine can't tell.
func (m *Member) Programs() string {
	proc, _ := m.Process() // nil if it was never started
	if inspector, ok := proc.(machine.Inspector); ok {
		return inspector.Programs()
	}
	return ""
}

// withBuildLine has a command write to the log if it starts another build than the last one. m.mu is held.
func (m *Member) withBuildLine(c machine.Command) machine.Command {
	if m.build != m.startedBuild {
		c.Preface = "\n" + buildLine + m.build.Name + "\n" // a killed process may have left half a line
	}
	return c
}
