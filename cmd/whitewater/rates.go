package main

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/runner"
)

// addNamedRates takes a value of --rate such as reads=0,puts=50/s or read=900/s,write=2700/s, and returns what to set load.rate to. Rates of
// operations stand for a total rate and a mix. The flag may be repeated.
func (v *overrideValue) addNamedRates(text string) (string, error) {
	v.list = strings.TrimPrefix(v.list+","+text, ",")
	v.o.changes = slices.DeleteFunc(v.o.changes, func(c runner.Change) bool {
		return c.Name == v.flag && c.Path == v.path && strings.Contains(c.Value, "=")
	})
	if !runner.NamesOperations(v.list) {
		return v.list, nil
	}
	if v.setByOtherFlag("load.mix") {
		return "", runner.ErrTwoMixes
	}
	total, mix, err := runner.SplitRates(v.list)
	if err != nil {
		return "", err
	}
	v.o.changes = append(v.o.changes, runner.Change{Path: "load.mix", Value: mix, Name: v.flag})
	return total.String(), nil
}
