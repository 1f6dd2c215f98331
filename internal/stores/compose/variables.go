package compose

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// assignment matches a line of an env file. Its groups are the name, and the value in double quotes, in single quotes, or without any.
var assignment = regexp.MustCompile(`(?m)^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:"([^"]*)"|'([^']*)'|(.*?)(?:[ \t]+#.*)?\s*$)`)

// referable matches the names that a Compose file can use.
var referable = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// variable is one of an env file, as it is written there.
type variable struct{ name, value string }

// readEnvFiles returns the variables of the project's env files, and of those that a server may read itself, from a mount or its image.
func (p *Project) readEnvFiles() (all []variable) {
	const maxBytes = 1 << 20
	places := append(strings.Split(os.Getenv("COMPOSE_ENV_FILES"), ","), filepath.Join(filepath.Dir(p.files[0]), ".env"))
	for _, name := range p.config.serviceNames() {
		s := p.config.Services[name]
		places = append(places, envFilesIn(s.buildContext())...)
		for _, v := range s.Volumes {
			if v.Type == "bind" {
				places = append(places, envFilesIn(v.Source)...)
			}
		}
	}
	slices.Sort(places)
	for _, place := range slices.Compact(places) { // members usually share their files
		all = append(all, variablesIn(readFile(place, maxBytes))...)
	}
	return all
}

func variablesIn(text string) (all []variable) {
	for _, match := range assignment.FindAllStringSubmatch(string(plaintext.Decode([]byte(text))), -1) {
		all = append(all, variable{name: match[1], value: cmp.Or(match[2], match[3], match[4])})
	}
	return all
}

// envFilesIn returns the files with names such as .env, .env.local, and prod.env in a directory, or the path itself if it has such a name.
func envFilesIn(place string) []string {
	names := []string{place}
	entries, _ := os.ReadDir(place) // it may be a file
	for _, entry := range entries {
		names = append(names, filepath.Join(place, entry.Name()))
	}
	return slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(filepath.Base(name)+".", ".env.") })
}

// readVariables returns the variables that the Compose file can use. Only Compose knows what an env file's escapes and references mean,
// so it is asked for a further service that has them all. That works in every release, and for values with several lines.
func (p *Project) readVariables(ctx context.Context) (map[string]string, error) {
	const asker = "whitewater-variables"
	variables, references := map[string]string{}, map[string]string{}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		variables[name] = value
	}
	for _, v := range p.envFiles {
		if referable.MatchString(v.name) {
			references[v.name] = "${" + v.name + "-}"
		}
	}
	if len(references) == 0 {
		return variables, nil
	}
	question, _ := json.Marshal(map[string]any{"services": map[string]any{asker: map[string]any{"image": asker, "environment": references}}}) // it only has texts
	answer, err := p.resolve(ctx, strings.NewReader(string(question)), "--file", "-", "config", "--format", "json", "--", asker)
	if err != nil {
		return nil, err
	}
	for name, value := range cmp.Or(answer.Services[asker], &serviceConfig{}).Environment {
		variables[name] = *cmp.Or(value, new(""))
	}
	return variables, nil
}

// readFile returns the beginning of a regular file, or "" if it can't be read.
func readFile(name string, maxBytes int64) string {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, maxBytes)) // it returns what it could read
	return string(text)
}
