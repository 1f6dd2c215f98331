package gocommand

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// A test that runs the go command is never cached. Its neighbor is, which shows that the cache was in use.
func TestABuildIsNeverCached(t *testing.T) {
	tier.Slow(t, "it compiles a test")
	for name, wantCached := range map[string]bool{"TestWithoutBuild": true, "TestWithBuild": false} {
		var out []byte
		for range 2 {
			var err error
			out, err = New(t.Context(), "test", "-vet=off", "-run", name, "./testdata/building").CombinedOutput()
			if err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
		}
		if cached := strings.Contains(string(out), "(cached)"); cached != wantCached {
			t.Errorf("the second run of %s printed %q", name, out)
		}
	}
}

func TestCollectorSettings(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		freeBytes  int64
		processors int
		want       string
	}{
		{24 * gib, 2, "GOGC=off GOMEMLIMIT=2048MiB"},
		{15 * gib, 4, "GOGC=off GOMEMLIMIT=1536MiB"},
		{4 * gib, 2, ""},
		{32 * gib, 64, ""},
		{0, 2, ""},
	} {
		if got := strings.Join(collectorSettings(c.freeBytes, c.processors), " "); got != c.want {
			t.Errorf("%d GiB and %d processors: got %q, want %q", c.freeBytes/gib, c.processors, got, c.want)
		}
	}
}

func TestTheUsersMemoryLimitWins(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "500MiB")
	if got := buildEnv(); got != nil {
		t.Errorf("got %q", got)
	}
}

func TestBuilderReturnsOutputOrDiagnostics(t *testing.T) {
	builder := Builder{Dir: t.TempDir(), Env: []string{"GOARCH=riscv64"}}
	if out, err := builder.Run(t.Context(), "env", "GOARCH"); string(out) != "riscv64\n" || err != nil {
		t.Errorf("got %q and %v", out, err)
	}
	_, err := builder.Run(t.Context(), "build", "missing.go")
	if _, ok := errors.AsType[*Error](err); !ok || !strings.HasPrefix(err.Error(), "go build: exit status 1\n  | ") || !strings.Contains(err.Error(), "missing.go") {
		t.Errorf("got %v", err)
	}
}

func TestBuilderReturnsTheContextsError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (Builder{}).Run(ctx, "version"); err != context.Canceled {
		t.Errorf("got %v", err)
	}
}

func TestBuilderFindsTheModuleOfALinkedDirectory(t *testing.T) {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "server")
	if err := os.Symlink(here, link); err != nil {
		t.Fatal(err)
	}
	if out, err := (Builder{Dir: link}).Run(t.Context(), "env", "GOMOD"); !strings.HasSuffix(string(out), "go.mod\n") {
		t.Errorf("got %q and %v", out, err)
	}
}

func TestErrorCountsOmittedLines(t *testing.T) {
	err := &Error{Subcommand: "build", Err: errors.New("exit status 1"), Lines: slices.Repeat([]string{"undefined: x"}, shownLines+3)}
	if got := err.Error(); strings.Count(got, "undefined") != shownLines || !strings.HasSuffix(got, "… and 3 more") {
		t.Errorf("got %s", got)
	}
}
