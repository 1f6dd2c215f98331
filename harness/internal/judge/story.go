//go:build !whitewater_noreports

package judge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/records/optext"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports"
)

// storyLogBytes is how much of a member's log is read for a story.
const storyLogBytes = 16 << 20

// storyRequests is how many requests of a list a story can have. Shrinking keeps no longer lists.
const storyRequests = 50

// withStory adds what reports need from a run's directory to explain a violation. None of it decides the verdict, so a file that can't be
// read is only mentioned.
func (r *Recorded) withStory(opts reports.Options) reports.Options {
	if r.Run.Bare() {
		return opts
	}
	opts.Values = r.values
	if !r.History.Meta.Simulated && r.History.Storm() == nil {
		return opts
	}
	var err error
	if opts.Cause, err = cause.Read(r.Run.Path()); err != nil {
		opts.Warnings = append(opts.Warnings, "the cause is omitted: "+err.Error())
	}
	opts.Sources = r.sources
	return opts
}

func (r *Recorded) sources() story.Sources {
	s := story.Sources{Logs: map[history.NodeID][]byte{}}
	note := func(name string, err error) {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.Gaps = append(s.Gaps, fmt.Sprintf("The file %s can't be read: %v.", name, err))
		}
	}
	file, err := r.Run.Unpack(traffic.File)
	if err == nil {
		s.Traffic, err = traffic.Read(file)
		file.Close()
	}
	note(traffic.File, err)
	listed := r.History.Meta.Listed()
	keep := func(op *history.Op) {
		if op.Stage == history.Probe {
			s.Probes = append(s.Probes, *op)
		} else if listed && op.Stage == history.Load && len(s.Requests) < storyRequests {
			asked, told := optext.Say(*op)
			s.Requests = append(s.Requests, story.Op{Op: *op, Asked: asked, Told: told})
		}
	}
	if r.Stream != nil && (listed || len(r.History.Faults) > 0) {
		note("with the history", r.Stream.EachOp(context.Background(), keep))
	} else {
		for i := range r.History.Ops {
			keep(&r.History.Ops[i])
		}
	}
	for _, node := range r.History.Meta.Nodes {
		for _, name := range traffic.LogNames {
			name = path.Join("nodes", string(node), name)
			text, err := r.beginningOf(name, storyLogBytes)
			note(name, err)
			if len(text) > 0 {
				s.Logs[node] = text
			}
			if len(text) == storyLogBytes {
				s.Gaps = append(s.Gaps, fmt.Sprintf("Only the first %d MiB of %s were read.", storyLogBytes>>20, name))
			}
		}
	}
	return s
}

// values returns the trace of the run's values, or nil if there is none that can be read.
func (r *Recorded) values() *valuetrace.Trace {
	const maxBytes = 64 << 20 // a tracer writes less
	file, err := r.Run.Unpack(valuetrace.File)
	if err != nil {
		return nil
	}
	defer file.Close()
	var trace valuetrace.Trace
	if json.NewDecoder(io.LimitReader(file, maxBytes)).Decode(&trace) != nil {
		return nil
	}
	return &trace
}

// beginningOf reads at most some bytes of a file of the run. Its name may come from the history, so it must not lead elsewhere.
func (r *Recorded) beginningOf(name string, bytes int64) ([]byte, error) {
	file, err := os.OpenInRoot(r.Run.Path(), name)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, bytes))
}

// withWork adds the work that a simulation has counted. If it can't be read, claims about it are inconclusive.
func (r *Recorded) withWork(opts reports.Options) reports.Options {
	if r.Run.Bare() || !r.History.Meta.Simulated {
		return opts
	}
	counts := &work.Counts{}
	data, err := r.Run.Read(work.CountsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return opts
	}
	if err == nil {
		err = json.Unmarshal(data, counts)
	}
	if err != nil {
		opts.Warnings = append(opts.Warnings, "the work counts are omitted: "+work.CountsFile+": "+err.Error())
		return opts
	}
	opts.Work = counts
	if data, err = r.Run.Read(work.ProfileFile); err == nil {
		opts.Profile, err = work.Decode(data)
	}
	if err != nil {
		opts.Warnings = append(opts.Warnings, "the work by function is omitted: "+work.ProfileFile+": "+err.Error())
	}
	return opts
}
