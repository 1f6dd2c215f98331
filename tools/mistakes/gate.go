package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// blame is what a hunt with --base has found out about a finding.
type blame struct {
	Verdict string `json:"verdict"`
	Place   *struct {
		Hunks []hunk `json:"hunks"`
	} `json:"place"`
	Finished bool `json:"finished"`
}

// changedAnswer is one that the base gives differently.
type changedAnswer struct {
	Kind    string  `json:"kind"`
	Seconds float64 `json:"found_after"`
}

type hunk struct {
	File string `json:"file"`
	Line int    `json:"line"`
	Last int    `json:"last_line"`
}

func (f finding) guilty() bool {
	return f.Blame != nil && (f.Blame.Verdict == "new" || f.Blame.Verdict == "likelier")
}

// commit records all changes of the copy in its repository, which it creates if necessary.
func (s *server) commit(ctx context.Context, message string) error {
	for _, args := range [][]string{{"init", "-q"}, {"add", "-A"}, {"commit", "-q", "--allow-empty", "-m", message}} {
		git := exec.CommandContext(ctx, "git", append([]string{"-C", s.root, "-c", "user.name=mistakes", "-c", "user.email=mistakes@localhost"}, args...)...)
		if said, err := git.CombinedOutput(); err != nil {
			return fmt.Errorf("git %s: %w: %s", args[0], err, said)
		}
	}
	return nil
}

// judge commits a change whose first edit is the mistake. It has a hunt with --base judge that commit, and then a hunt without search in it.
func (o *options) judge(ctx context.Context, s *server, change []mistake, number int, baseline hunt) (outcome string, err error) {
	if err := s.commit(ctx, "the base"); err != nil {
		return "", err
	}
	undo, err := s.plant(change...)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, undo()) }()
	if err := s.commit(ctx, fmt.Sprint("change ", number)); err != nil {
		return "", err
	}
	j := judging{options: o, server: s, mistake: change[0]}
	if outcome, err = o.hunt(ctx, s, "gate", number, j.outcomeOf, "--base", "HEAD~1", "--same-answers"); err != nil {
		return outcome, err
	}
	if change[0].kind == harmless || o.quick && j.redAt > 0 {
		return outcome, nil
	}
	plain, err := o.hunt(ctx, s, "mistake", number, func(h hunt) string { return o.outcomeOf(h, baseline) })
	return outcome + "\twithout --base: " + plain, err
}

// judging follows a hunt with --base.
type judging struct {
	*options
	server  *server
	mistake mistake
	redAt   float64 // the CPU seconds after which the change was first blamed
}

// outcomeOf says how the hunt has ended; "" = it should go on. The budget is for blaming the change. Naming the hunk needs builds, so it
// gets as much again.
func (j *judging) outcomeOf(h hunt) string {
	i := slices.IndexFunc(h.Findings, finding.guilty)
	if i < 0 {
		if changed := h.Programs.Changed; len(changed) > 0 && changed[0].Seconds <= j.budget.Seconds() {
			j.redAt = changed[0].Seconds
			return fmt.Sprintf("a changed answer after %.0f s: %s", j.redAt, changed[0].Kind)
		}
		if h.Seconds < j.budget.Seconds() {
			return ""
		}
		var others []string
		for _, f := range h.Findings {
			if f.Blame != nil {
				others = append(others, fmt.Sprintf("; %s after %.0f s: %s", f.Blame.Verdict, f.Seconds, f.Title))
			}
		}
		return fmt.Sprintf("not red after %d runs%s", h.Runs, strings.Join(others, ""))
	}
	f := h.Findings[i]
	if j.redAt == 0 {
		j.redAt = h.Seconds
	}
	if j.quick {
		return fmt.Sprintf("found after %.0f s, red after %.0f s: %s", f.Seconds, j.redAt, f.Title)
	}
	place := "no single hunk"
	if p := f.Blame.Place; p != nil && len(p.Hunks) > 0 && !slices.ContainsFunc(p.Hunks, j.isHarmless) {
		place = "the right hunk"
	} else if p != nil && len(p.Hunks) == 1 {
		place = fmt.Sprintf("the wrong hunk, %s:%d,", p.Hunks[0].File, p.Hunks[0].Line)
	} else if !f.Blame.Finished && h.Seconds < j.redAt+j.budget.Seconds() {
		return ""
	}
	return fmt.Sprintf("found after %.0f s, red after %.0f s, %s after %.0f s: %s", f.Seconds, j.redAt, place, h.Seconds, f.Title)
}

// isHarmless reports whether a hunk is no part of the mistake, which may have several.
func (j *judging) isHarmless(h hunk) bool {
	return filepath.Join(j.server.root, h.File) != j.server.path(j.mistake.file) || h.Last < j.mistake.line || h.Line > j.mistake.last
}
