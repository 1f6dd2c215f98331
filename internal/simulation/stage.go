package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/store"
)

// stageFolder is the folder of a run that its simulation sees as "/". It is removed afterwards.
const stageFolder = "simulating"

// hostLink is where the harness of a simulation finds a .proto file that isn't below the target file's directory.
const hostLink = "/host"

// hostsFile lets programs resolve the usual name of their machine.
const hostsFile = "127.0.0.1 localhost " + simulated.HostName + "\n"

// carryOut runs the simulation, and moves what it has stored into the run's folder. It returns what kept the simulation from its end.
func (p *prepared) carryOut(ctx context.Context, run *store.Run, f *follower) error {
	stage, err := filepath.Abs(run.File(stageFolder))
	if err != nil {
		return err
	}
	defer os.RemoveAll(stage)
	if p.hasSecrets { // whitewater cleanup then removes them after a kill
		if err := run.Own(cluster.PrivateFiles, stageFolder); err != nil {
			return err
		}
	}
	if err := p.setUp(stage); err != nil {
		return fmt.Errorf("prepare the simulation: %w", err)
	}
	err = f.run(ctx, p, stage, run)
	if t := p.tracing; t != nil {
		err = cmp.Or(t.collect(stage), err)
		if t.config.LogCalls {
			err = errors.Join(err, os.Rename(stage+tracer.ReportsDir, run.File(callLogsDir)))
		}
	}
	if f.stored == "" {
		return err
	}
	stored := filepath.Join(stage, f.stored)
	for _, name := range []string{harness.ScenarioFile, store.OwnedFile} { // the run has the real ones
		os.Remove(filepath.Join(stored, name))
	}
	if !p.programs[inside.Server].tracer {
		_ = os.Rename(filepath.Join(stage, inside.Programs, CountersFile), filepath.Join(stored, CountersFile)) // a store in memory has none
	}
	if p.plan.Trace || p.plan.First.Races {
		_ = os.Rename(stage+simulated.TraceFile, filepath.Join(stored, notesFile)) // nor has it any notes
	}
	return errors.Join(err, run.Adopt(stored, f.worked))
}

// setUp makes the files that the simulation sees.
func (p *prepared) setUp(stage string) error {
	var errs []error
	for _, folder := range []string{inside.Programs, inside.Temp, "/etc"} {
		errs = append(errs, os.MkdirAll(stage+folder, 0o755))
	}
	errs = append(errs, os.WriteFile(stage+inside.JobFile, p.job, 0o600), os.WriteFile(stage+simulated.HostsFile, []byte(hostsFile), 0o644))
	errs = append(errs, os.WriteFile(stage+inside.PlanFile, p.plan.Bytes(), 0o644))
	for name, built := range p.programs {
		errs = append(errs, os.Symlink(built.path, filepath.Join(stage, inside.Programs, name)))
	}
	if p.orders != nil {
		errs = append(errs, os.WriteFile(stage+inside.Samples, p.orders.Bytes(), 0o644))
	}
	if p.tracing != nil {
		config, err := json.Marshal(p.tracing.config)
		errs = append(errs, err, os.WriteFile(stage+tracer.ConfigFile, config, 0o644), os.Mkdir(stage+tracer.ReportsDir, 0o755))
	}
	if p.here != "" {
		errs = append(errs, os.Symlink(p.here, stage+inside.Here), os.Symlink("/", stage+hostLink))
	}
	for link, folder := range p.folders {
		errs = append(errs, os.Symlink(folder, stage+link))
	}
	return errors.Join(errs...)
}
