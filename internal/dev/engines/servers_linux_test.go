//go:build !whitewater_portable

package engines

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// server is one of those in testdata.
type server struct {
	name string
	// build puts it into a directory, and returns the beginning of its command.
	build     func(t *testing.T, dir string) []string
	isRuntime bool // it tests a language runtime, and not an engine
}

var servers = []server{
	{name: "sqlite", build: inC("sqlite.c", "sqlite3.h", "sqlite3")},
	{name: "rocksdb", build: inC("rocksdb.c", "rocksdb/c.h", "rocksdb")},
	{name: "lmdb", build: inC("lmdb.c", "lmdb.h", "lmdb")},
	{name: "bbolt", build: func(t *testing.T, dir string) []string {
		output(t, "go", "build", "-o", dir+"/server", "./testdata/bbolt")
		return []string{dir + "/server"}
	}},
	{name: "java", isRuntime: true, build: func(t *testing.T, dir string) []string {
		output(t, tier.NeedsProgram(t, "javac"), "-d", dir, "testdata/Server.java")
		return []string{withVersion(t, tier.NeedsProgram(t, "java")), "-cp", dir, "Server"}
	}},
	{name: "node", isRuntime: true, build: func(t *testing.T, dir string) []string {
		output(t, "cp", "testdata/server.js", dir)
		return []string{withVersion(t, tier.NeedsProgram(t, "node")), dir + "/server.js"}
	}},
	{name: "python", isRuntime: true, build: func(t *testing.T, dir string) []string {
		output(t, "cp", "testdata/server.py", dir)
		python := output(t, tier.NeedsProgram(t, "python3"), "-c", "import sys; print(sys.executable)") // python3 may be a wrapper script
		return []string{withVersion(t, python), dir + "/server.py"}
	}},
}

func inC(source, header, library string) func(*testing.T, string) []string {
	return func(t *testing.T, dir string) []string {
		_, err := os.Stat("/usr/include/" + header)
		tier.Needs(t, "the headers of lib"+library, err)
		output(t, tier.NeedsProgram(t, "gcc"), "-Wall", "-Werror", "-o", dir+"/server", "testdata/server.c", "testdata/"+source, "-l"+library, "-lpthread")
		return []string{dir + "/server"}
	}
}

// withVersion logs the version of a program, and returns the program.
func withVersion(t *testing.T, program string) string {
	version, _, _ := strings.Cut(output(t, program, "--version"), "\n")
	t.Log(version)
	return program
}

func output(t *testing.T, program string, args ...string) string {
	t.Helper()
	gocommand.AvoidTestCache() // the programs read testdata
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
	return strings.TrimSpace(string(out))
}

// targetFile builds the server, and returns the path of its target file for the setting "durable" or "weak".
func (s server) targetFile(t *testing.T, setting string) string {
	dir := t.TempDir()
	command, err := json.Marshal(append(s.build(t, dir), "{host}", "{port}", "{data}", setting))
	path := filepath.Join(dir, s.name+".yaml")
	text := fmt.Appendf(nil, "version: 1\nnodes: 1\ncommand: %s\napi: http\nread: GET /{key}\nwrite: PUT /{key} {value}\n", command)
	if err := errors.Join(err, os.WriteFile(path, text, 0o644)); err != nil {
		t.Fatal(err)
	}
	return path
}

// programDir has the program under test, once a test has needed it.
var programDir string

func TestMain(m *testing.M) {
	tier.MostlyWaiting()
	m.Run()
	os.RemoveAll(programDir)
}

var buildProgram = sync.OnceValue(func() (err error) {
	programDir, err = os.MkdirTemp("", "whitewater-engines-")
	if err != nil {
		return err
	}
	out, err := gocommand.New(context.Background(), "build", "-ldflags=-w", "-o", programDir, "../../../cmd/whitewater").CombinedOutput()
	if err != nil {
		return fmt.Errorf("%w\n%s", err, out)
	}
	return nil
})

// whitewater runs the program on a target file, and returns its exit code and its output. Its runs are stored below dir.
func whitewater(t *testing.T, dir, target, arguments string) (int, string) {
	if err := buildProgram(); err != nil {
		t.Fatal(err)
	}
	args := append(strings.Fields(arguments), "--quiet", "--target", target, "--store", dir)
	cmd := exec.CommandContext(t.Context(), filepath.Join(programDir, "whitewater"), args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}
