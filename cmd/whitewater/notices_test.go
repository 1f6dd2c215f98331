package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// The archives of a release carry the licence of every module in the program, of Go, and of the scripts in reports.
func TestNotices(t *testing.T) {
	tier.Slow(t, "it reads the licenses of all modules")
	tier.NeedsProgram(t, "bash")
	script := exec.CommandContext(t.Context(), "bash", "../../tools/notices.sh")
	var problems strings.Builder
	script.Stderr = &problems
	notices, err := script.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &problems)
	}
	modules, err := gocommand.New(t.Context(), "list", "-deps", "-f", "{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}}: {{end}}{{end}}", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range append(strings.Split(string(modules), "\n"), "go.etcd.io/etcd/server/v3", "The Go Authors", "uPlot.LICENSE") {
		if !strings.Contains(string(notices), want) {
			t.Errorf("nothing about %s", want)
		}
	}
}
