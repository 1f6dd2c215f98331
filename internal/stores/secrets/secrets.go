// Package secrets takes the passwords and tokens of a target file from the environment, and keeps them out of what a run stores.
package secrets

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Values are those of the environment variables that a target file names as {env.NAME}. A variable that isn't set is empty.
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

var secretName = regexp.MustCompile(`(?i)authorization|cookie|passw|secret|token|credential|(api|access|private)[_-]?key`)

// Exposed returns the names of the headers or variables that seem to have a secret in the target file itself.
func Exposed(values map[string]string) (names []string) {
	for name, value := range values {
		if secretName.MatchString(name) && value != "" && !strings.Contains(value, "{") {
			names = append(names, name)
		}
	}
	return names
}

var passwordWord = regexp.MustCompile(`(?i)passw|secret|(^|\s)auth\s`)

// ExposedIn reports whether the text of a login seems to have a password in the target file itself.
func ExposedIn(login string) bool {
	return passwordWord.MatchString(login) && !placeholder.MatchString(login) && !strings.Contains(login, "{init")
}
