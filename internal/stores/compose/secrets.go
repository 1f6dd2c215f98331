package compose

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

var (
	// passwordName matches the variables that are secret whatever they have, and secretName those that may also have an address.
	passwordName = regexp.MustCompile(`(?i)passw|pass$|_pwd$|secret`)
	secretName   = regexp.MustCompile(`(?i)pass|token|credential|auth|salt|(^|_)key($|_)|(api|access|private|encrypt)key`)
	// urlPassword finds the password in a URL, whatever its variable is called.
	urlPassword = regexp.MustCompile(`://[^/\s:@]*:([^/\s@]+)@`)
	// generated matches a text with several digits among its letters, unlike a name such as raftnode1.
	generated = regexp.MustCompile(`\pL\d+\pL.*\d|\d\pL+\d.*\pL`)
	// harmless matches paths, flags, URLs, versions, and quantities.
	harmless = regexp.MustCompile(`^(/|\.+/|-|\w+://)|^v?[\d.]+\pL{0,3}$`)
)

const (
	// minRandomBytes is the length from which a generated text, or a value of .env with a digit, is taken for a secret.
	minRandomBytes = 8
	// minPrivateBytes is the length from which any value of .env is taken for one. A shorter word may be a log level, or a role.
	minPrivateBytes = 12
	// maxSecretBytes is how much of a secret's file is redacted. It is enough for a private key, and each line slows down redaction.
	maxSecretBytes = 4096
)

// findSecrets returns the values that a member's output must be cleared of. Whitewater stores no variable, but a server may print its
// settings. Other values are left alone, because faults wait for log lines, and clients follow the addresses in responses.
func (p *Project) findSecrets() secrets.Values {
	found := secrets.Values{}
	add := func(name, secret string) {
		for line := range strings.Lines(secret) { // logs are redacted line by line
			found.Add(name, strings.TrimSpace(line))
		}
	}
	for _, v := range p.envFiles { // a server that reads such a file itself may take a value as it is written, or as Compose does
		if !strings.HasPrefix(v.name, "COMPOSE_") {
			add(v.name, p.secretIn(v.name, p.variables[v.name], true))
			add(v.name, p.secretIn(v.name, v.value, true))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.variables)) {
		quoted, _ := json.Marshal(p.variables[name]) // it is a text
		isUsed := strings.Contains(p.config.text, string(quoted[1:len(quoted)-1])) || strings.Contains(p.config.text, `"`+name+`"`)
		if isUsed {
			add(name, p.secretIn(name, p.variables[name], true))
		}
	}
	for _, service := range p.services() {
		s := p.config.Services[service.Name]
		for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
			if value := s.Environment[name]; value != nil {
				add(name, p.secretIn(name, *value, false))
			}
		}
		for _, use := range s.Secrets {
			content := p.contentOf(p.config.Secrets[use.Source])
			add(use.Source, content)
			for _, v := range variablesIn(content) { // a server may print a single one
				add(v.name, p.secretIn(v.name, v.value, true))
			}
		}
	}
	return found
}

// contentOf returns the text of a secret, or "".
func (p *Project) contentOf(secret fileConfig) string {
	return strings.ToValidUTF8(cmp.Or(readFile(secret.File, maxSecretBytes), p.variables[secret.Environment]), "\n")
}

// secretIn returns the part of a variable's value that must stay secret, or "". isPrivate says that it isn't written in the Compose file.
func (p *Project) secretIn(name, value string, isPrivate bool) string {
	if inURL := urlPassword.FindStringSubmatch(value); inURL != nil {
		return inURL[1]
	}
	looksRandom := len(value) >= minRandomBytes && generated.MatchString(value)
	isLongEnough := len(value) >= minPrivateBytes || len(value) >= minRandomBytes && digits.MatchString(value)
	switch {
	case passwordName.MatchString(name):
		return value
	case p.namesMember(value):
		return ""
	case secretName.MatchString(name), (looksRandom || isPrivate && isLongEnough) && !harmless.MatchString(value):
		return value
	}
	return ""
}

// namesMember reports whether a text has the name or the address of a member as a word.
func (p *Project) namesMember(text string) bool {
	var hosts []string
	for _, m := range p.Members {
		for _, host := range append(slices.Clip(m.Names), m.Address.Address.Addr().String()) {
			hosts = append(hosts, regexp.QuoteMeta(host))
		}
	}
	return regexp.MustCompile(`(^|\W)(` + strings.Join(hosts, "|") + `)($|\W)`).MatchString(text)
}
