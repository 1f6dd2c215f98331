package secrets

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// secretName matches the names of variables, flags, fields, and headers that have a secret. Those that only say something about one, such
// as PASSWORD_FILE or TOKEN_TTL, end in another word.
const secretName = `[\w.-]*(?:passw(?:or)?d|passphrase|[_.-]pass|[_.-]pwd|requirepass|masterauth|secret|token|credentials?|authorization|cookie|` +
	`(?:api|access|private|secret)[_.-]?key)`

var (
	isSecretName = regexp.MustCompile(`(?i)^` + secretName + `$`)
	// inText has the ways to write a secret in a text. Each pattern captures a name and the value.
	inText = []*regexp.Regexp{
		regexp.MustCompile(`(?i)(` + secretName + `)["']?[ \t]*[=:][ \t]*("[^"\n]*"|'[^'\n]*'|(?:bearer |basic )?[^\s"',;&]+)`),
		regexp.MustCompile(`(?im)(?:^|\s)(-` + secretName + `|requirepass|masterauth)[ \t]+("[^"\n]*"|'[^'\n]*'|[^\s;]+)`),
		regexp.MustCompile(`(?im)^(auth) (?:\S+ )?(\S+)$`), // the login of Redis
	}
	urlPassword = regexp.MustCompile(`://[^/\s:@]*:([^/\s@]+)@`)
	// scheme matches the first word of an Authorization header.
	scheme = regexp.MustCompile(`(?i)^(bearer|basic|token) +`)
	// publicName matches settings that are only called tokens.
	publicName = regexp.MustCompile(`(?i)(cluster|initial).token$`)
	// publicValue matches placeholders, flags, URLs, and the words of switches.
	publicValue = regexp.MustCompile(`(?i)\{[a-z][\w.-]*\}|^(--|\w+://)|^(true|false|yes|no|none|simple|jwt.*|(en|dis)abled|whitewater)$`)
	// shellVariable matches what a shell would expand.
	shellVariable = regexp.MustCompile(`^\$([({]|[A-Z_][A-Z0-9_]*$)`)
	// filePath matches the path of a file that has the secret. Keys in base64 can begin with a slash, too, but have capitals all over.
	filePath = regexp.MustCompile(`^\.*/[a-z0-9_.-]+(/[\w.-]*)*$`)
	// count matches a short number. That is a setting, unless its name is that of a password.
	count, passwordName = regexp.MustCompile(`^\d{1,9}$`), regexp.MustCompile(`(?i)pass|pwd|auth|secret`)
	notInName           = regexp.MustCompile(`\W+`)
)

// maxInheritedBytes limits the variables that are redacted, because long patterns are slow. It is enough for a private key.
const maxInheritedBytes = 4096

// Inherited returns the secrets in this process's environment, which client programs and the commands of faults inherit.
func Inherited() Values {
	all := Values{}
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		if name, value, _ := strings.Cut(variable, "="); len(value) <= maxInheritedBytes {
			all.FindNamed(name, value)
		}
	}
	return all
}

// OfRun returns a redactor for all secrets of a run: the store's, and those that other programs inherit from this one.
func OfRun(store Values) Redactor { return Union(store, Inherited()).Redactor() }

// FindNamed adds the value of a variable or a header if its name says that it is a secret, and otherwise the secrets in it.
func (all Values) FindNamed(name, value string) {
	if isSecretName.MatchString(name) {
		all.addUnlessPublic(name, value)
	}
	all.FindIn(value)
}

// FindIn adds the secrets that are written out in a command line, a request, or a configuration file.
func (all Values) FindIn(text string) {
	for _, pattern := range inText {
		for _, found := range pattern.FindAllStringSubmatch(text, -1) {
			all.addUnlessPublic(found[1], strings.Trim(found[2], `"'`))
		}
	}
	for _, found := range urlPassword.FindAllStringSubmatch(text, -1) {
		all.addUnlessPublic("password", found[1])
	}
}

func (all Values) addUnlessPublic(name, value string) {
	value = scheme.ReplaceAllString(value, "")
	isReference := shellVariable.MatchString(value) || filePath.MatchString(value)
	isCount := count.MatchString(value) && (len(value) < minBytes || !passwordName.MatchString(name))
	if !publicName.MatchString(name) && !publicValue.MatchString(value) && !isReference && !isCount {
		all.Add(strings.ToUpper(notInName.ReplaceAllString(strings.TrimLeft(name, "-"), "_")), value)
	}
}

// TooShort returns the names of the secrets that can't be redacted, because they would also be found where they aren't meant.
func (all Values) TooShort() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(name string) bool { return all[name] == "" || len(all[name]) >= minBytes })
}
