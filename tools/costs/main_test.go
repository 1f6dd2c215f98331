package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A stand-in for Whitewater logs its arguments. Inputs are made once for each size, and a command that fails spoils only its own row.
func TestTable(t *testing.T) {
	dir := t.TempDir()
	program, log := filepath.Join(dir, "whitewater"), filepath.Join(dir, "log")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho \"$*\" >>"+log+"\n[ $1 != version ]\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	chosen, err := selectRows("^`(version|report|show)`")
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	usual, larger := &bench{program: program, dir: t.TempDir(), scale: 1}, &bench{program: program, dir: t.TempDir(), scale: largerScale}
	if err := writeTable(t.Context(), &table, chosen, usual, larger); err == nil || !strings.Contains(err.Error(), "whitewater version: exit status 1") {
		t.Errorf("got the error %v", err)
	}
	want := regexp.MustCompile("`version` \\|  \\| failed .*\n.*`report`.*\n\\| `show` \\| 15000 and 150000 operations( \\| [^ |]+){5} \\|\n$")
	if !want.MatchString(table.String()) {
		t.Errorf("got the table\n%s", &table)
	}
	calls, _ := os.ReadFile(log)
	for call, want := range map[string]int{"--duration 10s": 1, "--duration 100s": 1, "show run/latest": 2} {
		if got := strings.Count(string(calls), call); got != want {
			t.Errorf("%q was called %d times, not %d:\n%s", call, got, want, calls)
		}
	}
}

func TestExpandPage(t *testing.T) {
	store := t.TempDir()
	for _, run := range []string{"calm/1-a", "calm/2-a", "calm/3-b"} {
		if err := os.MkdirAll(filepath.Join(store, run), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if got := expandPage("/runs/[*/3*]/x?[base=*/*-a]", store); got != "/runs/calm/3-b/x?base=calm/1-a&base=calm/2-a" {
		t.Error(got)
	}
}
