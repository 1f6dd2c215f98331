package main

import (
	"cmp"
	"fmt"
	gobuild "go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// ownFolder is where the files go in an existing module.
const ownFolder = "whitewater"

// addToModule writes a target file, a client program, and a test into the module in a directory. The client is part of the module, so that
// it can import the store's packages.
func (a *app) addToModule(dir string) error {
	module := gomod.Path(dir)
	if module == "" {
		return fmt.Errorf("%s has no module directive", filepath.Join(dir, "go.mod"))
	}
	programs := mainPackages(dir)
	name := gomod.Name(module)
	if len(programs) == 0 {
		programs = []string{"cmd/" + name}
	}
	server := fmt.Sprintf("%q", path.Join("..", programs[0]))
	files := map[string][]byte{"client/main.go": fmt.Appendf(nil, moduleClient, path.Join(module, ownFolder, programCopy))}
	if err := addFiles(files, whitewater.Source(), programPackage, programCopy); err != nil {
		return err
	}
	for file, text := range files { // this allows newer Go than the module's own, and older toolchains skip the files
		files[file] = append([]byte("//go:build go1.26\n\n"), text...)
	}
	files["target.yaml"] = fmt.Appendf(nil, moduleTarget, name, server)
	if err := addTestModule(files, dir, path.Join(module, ownFolder)); err != nil {
		return err
	}
	if err := a.writeAllNew(filepath.Join(dir, ownFolder), files); err != nil {
		return err
	}
	target := filepath.Join(dir, ownFolder, "target.yaml")
	fmt.Fprintf(a.err, "Check simulate.server and edit command in %s, make client/main.go read and write your store's keys, and then run:\n", target)
	fmt.Fprintf(a.err, "  %s run --target %s --nemesis none --duration 5s\n", followup.Invocation(), escape.Shell(target))
	a.explainTest(filepath.Join(dir, ownFolder))
	return nil
}

// mainPackages returns the directories of a module's programs, the likeliest server first: the module's own, then those with "server" in
// their path, and then those in cmd.
func mainPackages(root string) (dirs []string) {
	_ = fs.WalkDir(os.DirFS(root), ".", func(dir string, entry fs.DirEntry, err error) error { // what can't be read isn't suggested
		if err != nil || !entry.IsDir() {
			return nil
		}
		_, noModule := os.Stat(filepath.Join(root, dir, "go.mod"))
		if name := entry.Name(); dir != "." && (noModule == nil || name[0] == '.' || name[0] == '_' || slices.Contains([]string{"vendor", "testdata", ownFolder}, name)) {
			return fs.SkipDir
		}
		if p, err := gobuild.ImportDir(filepath.Join(root, dir), 0); err == nil && p.IsCommand() {
			dirs = append(dirs, dir)
		}
		return nil
	})
	rank := func(dir string) int {
		return slices.Index([]bool{dir == ".", strings.Contains(dir, "server"), strings.HasPrefix(dir, "cmd/"), true}, true)
	}
	slices.SortStableFunc(dirs, func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	return dirs
}

const moduleTarget = `# How Whitewater starts and uses this store. See docs/STORES.md, and docs/reference/target-files.md for all fields.
version: 1
name: %q

# The Go packages of the server and of the client. Whitewater builds them, for simulated time and for real time.
simulate: { server: %s, client: ./client }

# For reads and writes alone, a built-in client can replace the program: remove client above, and describe the requests.
# api: http
# read: GET /{key}
# write: PUT /{key} {value}

# How a member is started: put your server's arguments here. The binary that the first word names doesn't have to exist. The member must
# stay in the foreground, and keep all of its files in {data}.
command: ["{here}/server", "{address}", "{data}"]

# The ports of a member. The first one is for clients, and the second one is {address.raft}.
ports: [client, raft]

# If each member is given the addresses of all others, {peers} in the command is a list such as n2=127.0.0.1:41001,n3=127.0.0.1:41002
# peers: { each: "{peer.id}={peer.address.raft}" }

# If the first member starts alone and the others join it, give them {n1.address} in the command, and add these:
# first-args: ["{address}", "{data}"]
# restart-args: ["{address}", "{data}"]

# How long the members need to replace a leader that has failed. The checks of availability depend on it.
# election-timeout: 1s
`

const moduleClient = `// Command client sends Whitewater's requests to the store. The fields of program.Client show what else a client can support.
package main

import (
	"context"
	"fmt"
	"net/http"

	%q
)

func main() { program.Main(program.Client{Get: get, Put: put}) }

// get reads a key. t.URL is that of the client's own member. If only the leader answers, t.Members has the addresses of all.
func get(ctx context.Context, t program.Target, key string) (program.Result, error) {
	status, value, err := program.HTTP(ctx, http.MethodGet, t.URL+"/"+key, "")
	if err == nil && status != http.StatusOK && status != http.StatusNotFound {
		err = fmt.Errorf("status %%d", status)
	}
	return program.Result{Found: status == http.StatusOK, Value: value}, err
}

// put writes a key. After an error, the write may still take effect. If the store promises that it won't, return program.Failed(err).
func put(ctx context.Context, t program.Target, key, value string) (program.Result, error) {
	status, _, err := program.HTTP(ctx, http.MethodPut, t.URL+"/"+key, value)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("status %%d", status)
	}
	return program.Result{}, err
}
`
