package scenarios

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

//go:embed builtin/*.yaml claims/*.yaml
var files embed.FS

// DefaultName is the scenario that runs if none is given.
const DefaultName = "register-chaos"

// Builtin returns the names of the built-in scenarios in alphabetical order, with the default first.
func Builtin() []string {
	others := slices.DeleteFunc(under("builtin"), func(name string) bool { return name == DefaultName })
	return slices.Insert(others, 0, DefaultName)
}

// Catalogue returns the names of the scenarios for documented claims.
func Catalogue() []string { return under("claims") }

func under(folder string) (names []string) {
	entries, err := fs.ReadDir(files, folder)
	if err != nil {
		panic("scenarios: the embedded directory is there at build time: " + err.Error())
	}
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".yaml"))
	}
	return names
}

// Source returns the text of a scenario, from a file if the name is a path, and otherwise of a built-in one. file is
// its name for messages.
func Source(nameOrPath string) (file string, data []byte, err error) {
	if strings.ContainsAny(nameOrPath, `/\.`) { // built-in names have no dots
		data, err = ReadFile(nameOrPath)
		if err != nil {
			return "", nil, fmt.Errorf("scenario: %w", err)
		}
		return nameOrPath, data, nil
	}
	for _, folder := range []string{"builtin", "claims"} {
		file := path.Join(folder, nameOrPath+".yaml")
		if data, err := files.ReadFile(file); err == nil {
			return nameOrPath + ".yaml", data, nil
		}
	}
	if info, err := os.Stat(nameOrPath); err == nil && info.Mode().IsRegular() { // YCSB's files have no extension
		return Source("./" + nameOrPath)
	}
	return "", nil, Unknown("scenario", nameOrPath, append(Builtin(), Catalogue()...))
}

// Find parses the scenario with this name or path.
func Find(nameOrPath string, names Names) (*Scenario, error) {
	file, data, err := Source(nameOrPath)
	if err != nil {
		return nil, err
	}
	return Parse(file, data, names)
}
