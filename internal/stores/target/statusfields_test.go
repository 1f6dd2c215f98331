package target

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// readerOf returns a reader of the status that a member sends as this body.
func readerOf(t *testing.T, report described.Report, body string) statusReader {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, body) }))
	defer server.Close()
	api := &described.API{Protocol: described.HTTP, Calls: map[string]*described.Call{described.Status: {Send: "GET /"}}, Report: report}
	client, err := (&described.Clients{API: api}).Open("n1", cluster.Way{Endpoint: server.Listener.Addr().String()}, "")
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	trace, err := deliver(t.Context(), client, "n1", described.Ask(described.Status, nil))
	if err != nil {
		t.Fatal(err)
	}
	return statusReader{api, trace.Fields, &cluster.Reply{}}
}

func TestStatusNumbers(t *testing.T) {
	for body, c := range map[string]struct {
		want    uint64
		problem string
	}{
		"term 7":                    {7, ""},
		"term 18446744073709551615": {1<<64 - 1, ""},
		"term 1.5e+06":              {1_500_000, ""},
		"term -1":                   {0, ""},
		"term -2":                   {0, `expected a number, got "-2"`},
		"term 1.5":                  {0, `expected a number, got "1.5"`},
		"term 1e17":                 {0, `expected a number, got "1e17"`},
		"term seven":                {0, `expected a number, got "seven"`},
		"epoch 7":                   {0, `the response has no field "term"`},
	} {
		r := readerOf(t, described.Report{}, body)
		got := r.number("term", "term")
		problem := strings.TrimPrefix(r.reply.Problem, "status.term in the target file: ")
		if got != c.want || problem != c.problem || slices.Contains(r.reply.Unreadable, "term") != (c.problem != "") {
			t.Errorf("%s: got %d and %+v, want %+v", body, got, r.reply, c)
		}
	}
}

func TestStatusNeedsALeaderOrARole(t *testing.T) {
	role, typo := described.Conditions{{Field: "role"}}, described.Conditions{{Field: "typo"}}
	for _, c := range []struct {
		report described.Report
		blamed string
	}{
		{described.Report{}, ""},
		{described.Report{Leader: "leader", Leads: typo}, ""},
		{described.Report{Leader: "typo", Leads: role}, ""},
		{described.Report{Leader: "typo"}, "status.leader"},
		{described.Report{Leads: typo}, "status.leads"},
	} {
		r := readerOf(t, c.report, `{"leader": "n2", "role": "follower"}`)
		r.role()
		if got, _, _ := strings.Cut(r.reply.Problem, " "); got != c.blamed {
			t.Errorf("%+v: got %q", c, r.reply.Problem)
		}
	}
}
