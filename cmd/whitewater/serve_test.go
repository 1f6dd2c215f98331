package main

import (
	"encoding/json"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
)

// The server shows what the commands do: the list of ls, and the page of compare, with its warning that the sides differ.
func TestServeAgreesWithCommands(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const matrix = "whitewater matrix run calm --axis target.name=memkv --axis load.duration=1s --axis load.warmup=0s --axis load.rate=50/s,100/s -q"
	if code, out := shell(t, dir, matrix, inVirtualTime(dir)); code != 0 {
		t.Fatalf("exit code %d: %s", code, out)
	}
	root := filepath.Join(dir, "runs")
	site, err := serve.Handler(directoryAt(root), serve.Options{})
	if err != nil {
		t.Fatal(err)
	}
	get := func(address string) []byte {
		w := httptest.NewRecorder()
		site.ServeHTTP(w, httptest.NewRequest("GET", "http://localhost"+address, nil))
		return w.Body.Bytes()
	}

	var printed []listed
	var served struct{ Runs []serve.Run }
	_, out, _ := call("ls", "--store", root, "-o", "json")
	if json.Unmarshal([]byte(out), &printed) != nil || json.Unmarshal(get("/api/runs"), &served) != nil || len(printed) != 2 || len(served.Runs) != 2 {
		t.Fatalf("ls prints %s\nserve has %s", out, get("/api/runs"))
	}
	for i, run := range served.Runs {
		if run.ID != printed[i].ID || run.Settings["load.rate"] == "" || !maps.Equal(run.Settings, printed[i].Settings) || len(run.PartOf) != 1 {
			t.Errorf("ls prints %+v\nserve has %+v", printed[i], run)
		}
	}

	file := filepath.Join(dir, "comparison.html")
	for _, sides := range [][2]string{{printed[0].ID, printed[1].ID}, {printed[0].ID, printed[0].ID}} {
		call("compare", sides[0], sides[1], "--store", root, "--tolerance", "7 %", "--html", file)
		written, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		page := string(get("/compare/page?tolerance=7&base=calm/" + sides[0] + "&new=calm/" + sides[1]))
		if page != string(written) {
			t.Errorf("%s: the served page is not that of --html", sides)
		}
		if warned := strings.Contains(page, "the sides differ in load.rate"); warned != (sides[0] != sides[1]) {
			t.Errorf("%s: warns of different rates: %v", sides, warned)
		}
	}
}
