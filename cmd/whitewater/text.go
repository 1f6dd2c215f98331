package main

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// word is a flag's value that is one of a few.
type word struct {
	value   string
	allowed []string
}

func (w *word) Set(text string) error {
	if !slices.Contains(w.allowed, text) {
		return scenarios.Unknown("value", text, w.allowed)
	}
	w.value = text
	return nil
}

func (w *word) String() string { return w.value }

func (w *word) Type() string { return strings.TrimPrefix(strings.Join(w.allowed, "|"), "|") }

// wordFlag adds a flag that is one of a few words, the first if it is not given.
func wordFlag(cmd *cobra.Command, name, short, doc string, allowed ...string) *word {
	w := &word{allowed[0], allowed}
	cmd.Flags().VarP(w, name, short, doc)
	must(cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(allowed, cobra.ShellCompDirectiveNoFileComp)))
	return w
}

// durationFlag adds a flag that is a duration, in days too.
func durationFlag(cmd *cobra.Command, name string, value time.Duration, doc string) *time.Duration {
	cmd.Flags().Var((*units.Period)(&value), name, doc)
	return &value
}

// must holds what can only break by a mistake in this program.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
