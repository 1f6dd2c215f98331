package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// mistake names a deviation from Raft, or several with + between them. The zero value is the correct store.
type mistake string

// account describes a mistake.
type account struct {
	name     mistake
	doc      string
	source   string // where the mistake has been reported, or warned of
	setAside bool   // searches must not be tuned on it
}

// Set chooses mistakes by their names, for package flag.
func (m *mistake) Set(name string) error {
	if name == "none" {
		*m = ""
		return nil
	}
	for one := range strings.SplitSeq(name, "+") {
		if !slices.ContainsFunc(catalog, func(a account) bool { return a.name == mistake(one) }) {
			return errors.New("unknown mistake")
		}
	}
	*m = mistake(name)
	return nil
}

// has reports whether one mistake is among some. No name is a part of another one.
func (m mistake) has(one mistake) bool { return strings.Contains(string(m), string(one)) }

func (m *mistake) String() string {
	return string(*m)
}

// listMistakes prints the names of a group, which is "open" or "set-aside".
func listMistakes(w io.Writer, group string) error {
	if group != "open" && group != "set-aside" {
		return fmt.Errorf("-list must be open or set-aside, not %q", group)
	}
	for _, a := range catalog {
		if a.setAside != (group == "set-aside") {
			continue
		}
		_, err := fmt.Fprintln(w, a.name)
		if err != nil {
			return err
		}
	}
	return nil
}
