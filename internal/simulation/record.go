package simulation

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/store"
)

// recordFile is the file of a simulated run that names everything that its history depends on.
const recordFile = "simulation.json"

// record is that file's content.
type record struct {
	Seed     uint64             `json:"seed"`
	Go       string             `json:"go"`
	Version  string             `json:"version,omitempty"` // simulate.version of the target file
	Job      string             `json:"job"`               // the sum of scenario, schedule, and target file
	Counted  bool               `json:"counted,omitempty"` // the server counted its work
	Programs map[string]program `json:"programs"`
	// These are only there if a program was traced.
	Inexact string       `json:"inexact,omitempty"` // why the determinism check has failed
	Host    *tracer.Host `json:"host,omitempty"`
}

func (p *prepared) record() record {
	plan := p.plan
	plan.HaltAt, plan.Trace = 0, false // they don't change the run
	job := short(sha256.Sum256(slices.Concat(p.job, plan.Bytes())))
	r := record{Seed: p.meta.Seed, Go: p.tool.version, Version: p.version, Job: job, Counted: p.orders != nil, Programs: p.programs}
	if p.tracing != nil {
		r.Inexact, r.Host = p.tracing.inexact, &p.tracing.host
	}
	return r
}

// describe writes down what is about to happen.
func (p *prepared) describe(run *store.Run, cfg Config) error {
	files := map[string][]byte{harness.ScenarioFile: cfg.Scenario.YAML(), harness.ScheduleFile: []byte(p.schedule.String())}
	if cfg.Target != nil && len(cfg.Target.Source) > 0 {
		files[target.SourceFile] = cfg.Target.Source
	}
	for name, content := range files {
		if err := run.Write(name, content); err != nil {
			return err
		}
	}
	return jsonfile.Write(run.Write, recordFile, p.record())
}

// Simulated reports whether a stored run was simulated.
func Simulated(run *store.Run) bool {
	_, err := os.Stat(run.File(recordFile))
	return !run.Bare() && err == nil
}

func readRecord(stored *store.Run) (was record, err error) {
	data, err := stored.Read(recordFile)
	if err == nil {
		err = json.Unmarshal(data, &was)
	}
	if err != nil {
		return was, fmt.Errorf("read %s: %w", stored.File(recordFile), err)
	}
	return was, nil
}

// SourceSums identifies what the server and the client of a simulated run were built from.
func SourceSums(stored *store.Run) ([]string, error) {
	was, err := readRecord(stored)
	return []string{was.Programs[inside.Server].Sum, was.Programs[inside.Client].Sum}, err
}

// Follow has the simulator build with the toolchain of a simulated run that is stored, and with the version of the server that its target
// file chose. It counts work if that run did. It must be called before anything is built.
func (s *Simulator) Follow(stored *store.Run) error {
	was, err := readRecord(stored)
	s.wish.exactly, s.version, s.Count = was.Go, was.Version, was.Counted
	return err
}

// Changes returns the reasons why a run of cfg may have another history than a simulated run that is stored. If there are none, it must have
// the same. It builds the programs first if necessary.
func (s *Simulator) Changes(ctx context.Context, stored *store.Run, cfg Config) (reasons []string, err error) {
	was, err := readRecord(stored)
	if err != nil {
		return nil, err
	}
	p, err := s.prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return was.changes(p.record()), nil
}

func (was record) changes(is record) (reasons []string) {
	if was.Go != is.Go {
		return []string{fmt.Sprintf("the run was built with %s, and this is %s (set GOTOOLCHAIN=%[1]s)", was.Go, is.Go)}
	}
	if was.Job != is.Job {
		reasons = append(reasons, "the scenario, its seed, or the target file has changed")
	}
	for _, name := range slices.Sorted(maps.Keys(is.Programs)) {
		switch {
		case is.Programs[name].Sum == was.Programs[name].Sum:
		case name == harnessName || is.Programs[name].tracer:
			reasons = append(reasons, "the run was recorded by a different Whitewater build")
		case strings.HasPrefix(name, otherBuildPrefix):
			reasons = append(reasons, "another build than the target's own has changed")
		default:
			reasons = append(reasons, is.Programs[name].Title+" has changed")
		}
	}
	if was.Inexact != "" {
		reasons = append(reasons, was.Inexact)
	}
	if was.Host != nil && is.Host != nil {
		reasons = append(reasons, was.Host.Changes(*is.Host)...)
	}
	return slices.Compact(reasons)
}

// Difference is the first line in which two histories differ. A line is "" after the end of its history.
type Difference struct {
	Line    int
	Was, Is string
}

// FirstDifference compares the histories of two runs. It returns nil if they are the same.
func FirstDifference(was, is *store.Run) (*Difference, error) {
	var lines [2]*bufio.Reader
	for i, run := range []*store.Run{was, is} {
		file, err := run.Unpack(store.HistoryFile)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		lines[i] = bufio.NewReader(file)
	}
	for d := (Difference{Line: 1}); ; d.Line++ {
		var errs [2]error
		d.Was, errs[0] = lines[0].ReadString('\n')
		d.Is, errs[1] = lines[1].ReadString('\n')
		for _, err := range errs {
			if err != nil && !errors.Is(err, io.EOF) {
				return nil, fmt.Errorf("compare the histories: %w", err)
			}
		}
		if d.Was != d.Is {
			return &d, nil
		}
		if d.Was == "" {
			return nil, nil
		}
	}
}
