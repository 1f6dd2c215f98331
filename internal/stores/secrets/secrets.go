// Package secrets finds the passwords and tokens of a run, and keeps them out of what a run stores.
package secrets

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Values are secrets by their names, which are those of environment variables where possible. A variable that isn't set is empty.
type Values map[string]string

var placeholder = regexp.MustCompile(`\{env\.([A-Z_][A-Za-z0-9_]*)(\.hex|\.base64)?\}`)

// In looks up the variables that some texts name. It returns nil if they name none.
func In(texts ...string) (all Values) {
	for _, found := range placeholder.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
		if all == nil {
			all = Values{}
		}
		all[found[1]] = os.Getenv(found[1])
	}
	return all
}

// Union returns all secrets of several sets. If different ones have the same name, the later ones get a number.
func Union(sets ...Values) Values {
	all := Values{}
	for _, set := range sets {
		for _, name := range slices.Sorted(maps.Keys(set)) {
			all.Add(name, set[name])
		}
	}
	return all
}

// Add adds a secret unless it is empty or known. If its name is taken, it gets a number.
func (all Values) Add(name, secret string) {
	if secret == "" || slices.Contains(slices.Collect(maps.Values(all)), secret) {
		return
	}
	key := name
	for number := 2; all[key] != ""; number++ {
		key = fmt.Sprint(name, "_", number)
	}
	all[key] = secret
}

// Check returns an error if a variable is missing.
func (all Values) Check() error {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name] == "" {
			return fmt.Errorf("the target file has {env.%s}, but the environment variable %s is empty or not set", name, name)
		}
	}
	return nil
}

// Fill replaces the placeholders of a text.
func (all Values) Fill(text string) string {
	var pairs []string
	for name, value := range all {
		pairs = append(pairs, "{env."+name+"}", value)
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// InScript has a shell script take the values from its own environment. Its placeholders must be in single quotes.
func (all Values) InScript(script string) string {
	for name := range all {
		script = strings.ReplaceAll(script, "{env."+name+"}", `'"$`+name+`"'`)
	}
	return script
}
