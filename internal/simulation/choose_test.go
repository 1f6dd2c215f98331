package simulation

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
)

// fakeGo answers go env as the release INSTALLED does, with the setting MODE. Without a NETWORK, it can't switch to another one.
const fakeGo = `#!/bin/sh
version=${GOTOOLCHAIN:-$INSTALLED}
case $INSTALLED in go1.20*) version=$INSTALLED; esac
if [ "$version" != "$INSTALLED" ] && [ -z "$NETWORK" ]; then
	echo "go: download $version for linux/amd64: toolchain not available" >&2
	exit 1
fi
echo "{\"GOVERSION\": \"$version\", \"GOTOOLCHAIN\": \"$MODE\"}"
`

func TestChooseGo(t *testing.T) {
	if runtime.GOOS == "windows" {
		tier.Lacks(t, "a shell")
	}
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	t.Setenv("GOTOOLCHAIN", "")
	if _, err := chooseGo(t.Context(), wish{}, nil); !strings.Contains(fmt.Sprint(err), "install it from") {
		t.Errorf("without Go: %v", err)
	}
	if err := os.WriteFile(filepath.Join(folder, "go"), []byte(fakeGo), 0o755); err != nil {
		t.Fatal(err)
	}
	defer func(was []string) { overlay.Toolchains = was }(overlay.Toolchains)
	overlay.Toolchains = []string{"go1.26.8", "go1.27.3"}
	for _, c := range []struct {
		installed, mode string
		offline         bool
		wish            wish
		want, says      string // want is "" for an error
	}{
		{installed: "go1.26.1", want: "go1.26.1"},
		{installed: "go1.27.0 X:jsonv2", mode: "local", want: "go1.27.0"},
		{installed: "go1.25.3", want: "go1.27.3", says: "simulations support go1.26 and go1.27, and the go command is go1.25.3: using go1.27.3"},
		{installed: "go1.99.1", want: "go1.27.3", says: "using go1.27.3"},
		{installed: "go1.26.1", wish: wish{atLeast: "go1.26.5"}, want: "go1.26.8", says: "go.mod needs go1.26.5 or later, and the go command is go1.26.1"},
		{installed: "go1.26.8", wish: wish{atLeast: "go1.27"}, want: "go1.27.3", says: "using go1.27.3"},
		{installed: "go1.26.8", wish: wish{atLeast: "go1.27.9"}, want: "go1.27.9", says: "using go1.27.9"},
		{installed: "go1.99.1", wish: wish{atLeast: "go1.99.0"}, says: "go.mod needs go1.99.0 or later, and simulations support go1.26 and go1.27"},
		{installed: "go1.27.3", wish: wish{exactly: "go1.26.2"}, want: "go1.26.2", says: "the run was built with go1.26.2, and the go command is go1.27.3: using go1.26.2"},
		{installed: "go1.27.3", wish: wish{exactly: "go1.27.3"}, want: "go1.27.3"},
		{installed: "go1.27.3", wish: wish{exactly: "go1.26.2", atLeast: "go1.27"}, want: "go1.27.3"},
		{installed: "go1.27.3", offline: true, wish: wish{exactly: "go1.26.2"}, want: "go1.27.3", says: "couldn't fetch go1.26.2"},
		{installed: "go1.25.3", mode: "local", says: "GOTOOLCHAIN=local keeps it from fetching another toolchain (set GOTOOLCHAIN=go1.27.3, or install"},
		{installed: "go1.25.3", offline: true, says: "download go1.27.3 for linux/amd64: toolchain not available"},
		{installed: "go1.25.3", mode: "path", offline: true, says: "go1.27.3+path"},
		{installed: "go1.20.1", says: "can't switch to another toolchain (install go1.27.3"},
	} {
		t.Setenv("INSTALLED", c.installed)
		t.Setenv("MODE", c.mode)
		t.Setenv("NETWORK", map[bool]string{false: "up"}[c.offline])
		said := ""
		chosen, err := chooseGo(t.Context(), c.wish, func(step string) { said += step + "\n" })
		got := chosen.release()
		if err != nil {
			got, said = "", err.Error()
		}
		if got != c.want || !strings.Contains(said, c.says) || c.says == "" && said != "" {
			t.Errorf("%+v: got %q, and it said %q", c, got, said)
		}
	}
}

func TestNeededGo(t *testing.T) {
	for said, want := range map[string]string{
		"go: go.mod requires go >= 1.27.0 (running go 1.26.8; GOTOOLCHAIN=local)":                   "go1.27.0",
		"go: a@v1.0.0 requires go >= 1.27 (running go 1.26.8)\ngo: b@v1.0.0 requires go >= 1.27.2.": "go1.27.2",
		"main.go:3:1: syntax error": "",
	} {
		if got := neededGo(errors.New(said)); got != want {
			t.Errorf("%q: got %q, want %q", said, got, want)
		}
	}
}
