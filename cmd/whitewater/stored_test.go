package main

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// unpack extracts a store that an earlier release wrote: etcd with its leader killed (PASS), and the in-memory store with
// a stale read (VIOLATION), both under a watch of every key. Members' logs and the large pages were left out.
func unpack(t *testing.T, archive string) (root string) {
	t.Helper()
	f, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	unzipped, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for files := tar.NewReader(unzipped); ; {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return filepath.Join(dir, "runs")
		}
		path := ""
		if err == nil {
			path = filepath.Join(dir, filepath.FromSlash(h.Name))
			switch h.Typeflag {
			case tar.TypeDir:
				err = os.Mkdir(path, 0o755)
			case tar.TypeSymlink:
				err = os.Symlink(h.Linkname, path)
			default:
				var data []byte
				if data, err = io.ReadAll(files); err == nil {
					err = os.WriteFile(path, data, 0o644)
				}
			}
		}
		if err != nil {
			t.Fatalf("unpack %s: %v", path, err)
		}
	}
}

// document reads what verdict.json, check -o json and the pages' API say of a run.
func document(t *testing.T, data []byte) (d summary.Document) {
	t.Helper()
	if err := json.Unmarshal(data, &d); err != nil {
		t.Fatalf("%v: %.200s", err, data)
	}
	return d
}

// found is what judging a run came to: its verdict, and that of each check.
func found(d summary.Document) map[string]string {
	all := map[string]string{"": d.Verdict}
	for _, c := range d.Checks {
		all[c.Name] = c.Result
	}
	return all
}

// Runs that earlier releases stored open in every command and on every page, and keep their verdict.
func TestStoredByEarlierReleases(t *testing.T) {
	archives, err := filepath.Glob("testdata/stored/*.tgz")
	if err != nil || len(archives) == 0 {
		t.Fatal("no archives", err)
	}
	for _, archive := range archives {
		t.Run(filepath.Base(archive), func(t *testing.T) {
			root := unpack(t, archive)
			entries, err := store.List(root)
			if err != nil || len(entries) < 2 {
				t.Fatalf("%d runs, %v", len(entries), err)
			}
			for _, e := range entries {
				t.Run(e.Scenario, func(t *testing.T) { opensRun(t, root, e) })
			}
			_, ls, _ := call("ls", "--store", root)
			for _, e := range entries {
				if !strings.Contains(ls, e.ID+"  ") || !strings.Contains(ls, "  "+e.Verdict+"  ") {
					t.Errorf("ls lacks %s %s:\n%s", e.ID, e.Verdict, ls)
				}
			}
			code, out, stderr := call("compare", entries[0].ID, entries[1].ID, "--store", root)
			if code != reports.ExitUnknown || !strings.Contains(out, "p99") {
				t.Errorf("compare: exit code %d\n%s%s", code, out, stderr)
			}
			opensPages(t, root, entries)
		})
	}
}

func opensRun(t *testing.T, root string, e store.Entry) {
	stored, err := os.ReadFile(filepath.Join(e.Path, store.VerdictFile))
	if err != nil {
		t.Fatal(err)
	}
	was := document(t, stored)
	same := func(how string, code int, d summary.Document) {
		t.Helper()
		now, then := found(d), found(was)
		maps.DeleteFunc(now, func(check, _ string) bool { return then[check] == "" }) // checks that are new since
		if then["availability"] == "pass" && now["availability"] == "skipped" {       // it used to pass in runs that were too short to fail it
			then["availability"] = "skipped"
		}
		if code != was.ExitCode || !maps.Equal(now, then) {
			t.Errorf("%s: exit code %d, %v; it was %d, %v", how, code, now, was.ExitCode, then)
		}
	}
	call := func(want int, args ...string) string {
		t.Helper()
		code, out, stderr := call(append(args, "--store", root)...)
		if code != want || out == "" {
			t.Errorf("%s: exit code %d, want %d\n%s%s", args, code, want, out, stderr)
		}
		return out
	}
	if shown := call(0, "show", e.ID, "-o", "json"); shown != string(stored) {
		t.Errorf("show prints\n%s", shown)
	}
	call(0, "show", e.ID)
	call(0, "show", e.ID, "-o", "markdown")
	same("check", was.ExitCode, document(t, []byte(call(was.ExitCode, "check", e.ID, "-o", "json"))))
	call(0, "report", e.ID)
	same("report", was.ExitCode, document(t, []byte(call(0, "report", e.ID, "-f", "json"))))
	for _, form := range histories {
		text := call(0, "export", e.ID, "-f", form.name)
		if form.name != "jsonl" {
			continue
		}
		file := filepath.Join(t.TempDir(), "history.jsonl")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		same("check of what was exported", was.ExitCode, document(t, []byte(call(was.ExitCode, "check", file, "-o", "json"))))
	}
	if _, err := load(filepath.Join(e.Path, "scenario.yaml")); err != nil {
		t.Errorf("its scenario: %v", err)
	}
}

// opensPages asks for every page of the runs, and for each of their files.
func opensPages(t *testing.T, root string, entries []store.Entry) {
	site, err := serve.Handler(directoryAt(root), serve.Options{})
	if err != nil {
		t.Fatal(err)
	}
	get := func(address, want string) []byte {
		t.Helper()
		r := httptest.NewRequest("GET", address, nil)
		r.Host = "localhost"
		w := httptest.NewRecorder()
		site.ServeHTTP(w, r)
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) {
			t.Errorf("GET %s: %d, lacks %q: %.500s", address, w.Code, want, w.Body)
		}
		return w.Body.Bytes()
	}
	for _, e := range entries {
		at := "/runs/" + e.Scenario + "/" + e.ID + "/"
		get("/", e.ID)
		get(at, at+"raw/report.html")
		get(at+"raw/report.html", e.Verdict)
		get(at+"live", e.ID)
		get("/api"+at+"live", `"seconds":[{`)
		get(at+"files", "history.jsonl.zst")
		var run struct{ Files []serve.File }
		if err := json.Unmarshal(get("/api"+strings.TrimSuffix(at, "/"), e.Verdict), &run); err != nil || len(run.Files) < 20 {
			t.Fatalf("%d files, %v", len(run.Files), err)
		}
		for _, file := range run.Files {
			get(file.Raw, "")
		}
	}
	sides := "?base=" + entries[0].Scenario + "/" + entries[0].ID + "&new=" + entries[1].Scenario + "/" + entries[1].ID
	get("/compare"+sides, entries[1].ID)
	get("/compare/page"+sides, "p99")
}
