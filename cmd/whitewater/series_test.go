package main

import (
	"io"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports"
)

// remarked is a hunt without runs that has remarks on a change.
type remarked []ci.Remark

func (remarked) Export(io.Writer, string, string) error { return nil }

func (remarked) Runs() []*reports.Summary { return nil }

func (r remarked) Remarks() []ci.Remark { return r }

// Other output is defused in a workflow, but remarks are commands that the runner must obey.
func TestRemarksReachTheRunner(t *testing.T) {
	var stderr strings.Builder
	env := map[string]string{"GITHUB_ACTIONS": "true"}
	a := app{err: escape.Workflow(&stderr), commands: &stderr, getenv: func(name string) string { return env[name] }}
	hunt := remarked{{Error: true, File: "raft.go", Line: 3, Last: 4, Title: "Lost write", Text: "It passes without these lines."}}
	if err := a.githubSeries(&outputs{noGitHub: new(bool)}, hunt, campaign.Outcome{}); err != nil {
		t.Fatal(err)
	}
	const want = "::error file=raft.go,line=3,endLine=4,title=Lost write::It passes without these lines.\n"
	if got := stderr.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
