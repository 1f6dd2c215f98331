package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// input is a directory that rows read.
type input struct {
	dir   string
	needs *input
	make  func(ctx context.Context, b *bench, dir string) error // dir is empty
}

// provide makes an input, which may be nil, unless an earlier call has completed it.
func (b *bench) provide(ctx context.Context, in *input) error {
	if in == nil {
		return nil
	}
	dir := b.path(in.dir)
	if _, err := os.Stat(dir + ".done"); err == nil && in != simulator { // a change of the sources outdates the cache
		return nil
	}
	if err := errors.Join(b.provide(ctx, in.needs), os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "making", dir)
	if err := in.make(ctx, b, dir); err != nil {
		return err
	}
	return os.WriteFile(dir+".done", nil, 0o644)
}

var (
	storedRun = stored("run", nil, runArgs)
	shortRun  = stored("short", nil, "run calm --target memkv --rate 300/s --duration 6s --warmup 0s --fault pause:leader@2s+2s --seed 1 -q")
	violation = stored("violation", nil, "run calm --target memkv --binary stale-read --rate {300}/s --duration 8s --warmup 0s --seed 1 -q")
	// simulator compiles the example store for simulation, which later runs find in the cache.
	simulator    = stored("simulator", nil, "run calm --target $REPOSITORY/examples/stores/raft/target.yaml --simulate --duration 1s -q")
	storedHunt   = stored("hunt", simulator, huntArgs)
	storedMatrix = stored("matrix", cell, matrixArgs)

	manyRuns  = copies("many", map[string]int{"calm/%s-a%03x": 100})
	twoSides  = copies("sides", map[string]int{"base/calm/%s-a%03x": 6, "new/calm/%s-b%03x": 6})
	bothSides = copies("both", map[string]int{"calm/%s-a%03x": 6, "calm/%s-b%03x": 6})
)

// stored is the store of a command, whatever its verdict.
func stored(name string, needs *input, args string) *input {
	return &input{name, needs, func(ctx context.Context, b *bench, _ string) error {
		_, err := b.run(ctx, args+" --store "+name, 1, 4)
		return err
	}}
}

func exported(format string) *input {
	return &input{format, storedRun, func(ctx context.Context, b *bench, _ string) error {
		_, err := b.run(ctx, "export run/latest -f "+format+" --file "+format+"/history")
		return err
	}}
}

// copies has copies of a short run. Each path has the places for a time and a number, and gets that many for the usual input.
func copies(name string, counts map[string]int) *input {
	return &input{name, shortRun, func(_ context.Context, b *bench, dir string) error {
		run := b.path("short/latest")
		files, err := os.ReadDir(run)
		for path, count := range counts {
			for n := 0; n < count*b.scale && err == nil; n++ {
				err = linkFiles(run, files, filepath.Join(dir, fmt.Sprintf(path, "20270101T000000Z", n)))
			}
		}
		return err
	}}
}

func linkFiles(from string, files []os.DirEntry, to string) error {
	err := os.MkdirAll(to, 0o755)
	for _, f := range files {
		if !f.IsDir() && err == nil {
			err = os.Link(filepath.Join(from, f.Name()), filepath.Join(to, f.Name()))
		}
	}
	return err
}

// cell is the scenario of a matrix.
var cell = &input{dir: "cell", make: func(_ context.Context, _ *bench, dir string) error {
	const scenario = "version: 1\ntarget: { name: memkv }\nload: { workload: register, rate: 300/s, duration: 1s, warmup: 0s }\n"
	return os.WriteFile(filepath.Join(dir, "cell.yaml"), []byte(scenario), 0o644)
}}

var simulateField = regexp.MustCompile(`(?m)^simulate:.*\n`)

// raftStore has two builds of the example store for real time, with a target file for each.
var raftStore = &input{dir: "raft", make: func(ctx context.Context, b *bench, dir string) error {
	source := filepath.Join(b.repository, "examples/stores/raft")
	target, err := os.ReadFile(filepath.Join(source, "sessions.yaml"))
	if err != nil {
		return err
	}
	target = simulateField.ReplaceAll(target, nil)
	for _, name := range []string{"old", "new"} {
		build := exec.CommandContext(ctx, "go", "build", "-C", source, "-ldflags=-buildid="+name, "-o", filepath.Join(dir, name), ".")
		if output, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("build the example store: %w\n%s", err, output)
		}
		own := bytes.ReplaceAll(target, []byte("{here}/raft"), []byte("{here}/"+name))
		if err := os.WriteFile(filepath.Join(dir, name+".yaml"), own, 0o644); err != nil {
			return err
		}
	}
	return nil
}}
