package load

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/play"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// steps is the kind of load that carries out a program.
type steps struct {
	run      *live.Run
	player   *play.Player
	expanded []program.Step
	answers  bytes.Buffer // the text of the steps and their answers
	hangUp   func()
}

func (s *steps) Traits() Traits { return Traits{Alone: true} }

func (s *steps) Open(ctx, _ context.Context) (err error) {
	run := s.run
	s.player = &play.Player{Cluster: run.Cluster, Recorder: run.Rec, Seed: run.Plan.Seed, Text: &s.answers, Lacks: s.lacks, Throttle: run.Limiter.Wait}
	s.player.Speaker, s.hangUp = s.speaker(ctx)
	if s.expanded, err = s.player.Expand(run.Choices.Program); err != nil {
		return fmt.Errorf("load.program: %w", err)
	}
	return nil
}

func (s *steps) Prepare(_, _ context.Context) error { return nil }

func (s *steps) Send(ctx context.Context) {
	rec := s.run.Rec
	rec.UpdateMeta(func(m *history.Meta) { m.LoadStart = rec.Now() })
	err := s.player.Play(ctx, s.expanded)
	rec.UpdateMeta(func(m *history.Meta) {
		now := rec.Now()
		m.LoadEnd, m.Healed, m.FinalStart, m.FinalEnd, m.Interrupted = now, now, now, now, ctx.Err() != nil
		if err != nil && !m.Interrupted {
			m.Incomplete = problems.Add(m.Incomplete, err)
		}
	})
}

func (s *steps) Close() error {
	s.hangUp()
	if s.run.Folder == nil {
		return nil
	}
	return s.run.Folder.Write(program.AnswersFile, s.answers.Bytes())
}

// speaker returns the client of a program, and a function that ends it.
func (s *steps) speaker(ctx context.Context) (program.Speaker, func()) {
	c, client := s.run.Cluster, s.run.Client
	if c.Speak != nil {
		return c.Speak()
	}
	plain := &play.Plain{Cluster: c, Dial: c.Dial}
	if client == nil {
		return plain, plain.Close
	}
	if client.Speak != nil {
		return client.Speak(ctx, c, client)
	}
	plain.Supports = client.Supports
	return plain, plain.Close
}

// lacks reports whether a fault needs requests that the store's client doesn't have, although its cluster has the lever.
func (s *steps) lacks(fault string) bool {
	client := s.run.Client
	if client == nil {
		return false
	}
	supports := append(slices.Clip(client.Supports), cluster.AskStatus) // the target file may name the leader in another way
	return fault == program.LifeOf(program.Rescue).Fault || new(target.Store).Unsupported(fault, supports) != nil
}
