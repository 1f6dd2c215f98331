package described

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
)

// Request is a call whose placeholders are filled in.
type Request struct {
	Words   []string // HTTP: the method and the path; gRPC: the method; Redis: the command and its arguments
	Headers map[string]string
	Body    string
	Room    *Room // for its answer

	wantsHeaders bool // of its answer
	asking       bool // Redis' ASKING must precede it
	readOnly     bool // sending it twice is harmless
}

// form is a call that is ready to be filled in.
type form struct {
	*Call
	name       string
	text       string // the template, as the target file has it
	protocol   string
	isInit     bool        // it is Init, or a step of it
	sessions   bool        // it sends {client} or {sequence}
	needsEnv   bool        // see API.needsEnv
	references []reference // to earlier responses
	words      []template
	headers    map[string]template
	body       template
	value      []template // the steps of the value's path
	last       atomic.Pointer[quoted]
}

// reads reports whether the call returns what a key has.
func (f *form) reads() bool { return f.name == Read || f.name == LocalRead || f.name == ReadList }

var (
	httpRequest = regexp.MustCompile(`(?s)^([A-Za-z]+)\s+(/\S*)\s*(.*)$`)
	grpcRequest = regexp.MustCompile(`(?s)^/?([\w.]+)[/.](\w+)\s*(\{.*)?$`)
	redisWord   = regexp.MustCompile(`"([^"]*)"|'([^']*)'|(\S+)`)
	jsonStart   = regexp.MustCompile(`^(\{\s*["}]|\{\s*\w+\s*:|\[|")`)
	formStart   = regexp.MustCompile(`^[\w{}.-]+=\S*$`)
	headerName  = regexp.MustCompile(`^[\w!#$%&'*+.^|~-]+$`)
	pathStep    = regexp.MustCompile(`\{[^}]*\}|[^.]+`)
)

// formOf parses a call for a level.
func (a *API) formOf(name, level string) (*form, error) {
	f, err := a.parseForm(name, level)
	if err != nil {
		return nil, err
	}
	f.references, f.isInit = referencesIn(f.placeholders()), listName(name) == Init
	return f, nil
}

func (a *API) parseForm(name, level string) (*form, error) {
	call := a.Calls[name]
	send := strings.TrimSpace(cmp.Or(call.Levels[level], call.Send))
	f := &form{Call: call, name: name, text: send, protocol: a.Protocol, headers: map[string]template{}}
	for name, text := range call.Headers {
		if !headerName.MatchString(name) {
			return nil, fmt.Errorf("%q is not a header name; expected one such as X-Token", name)
		}
		f.headers[strings.ToLower(name)] = parseTemplate(text, nil)
	}
	for _, step := range pathStep.FindAllString(call.Value, -1) {
		f.value = append(f.value, parseTemplate(step, nil))
	}
	if (IsOperatorCall(name) || name == Login) && httpRequest.MatchString(send) {
		f.protocol = HTTP // operators often have an API of their own
	}
	switch f.protocol {
	case HTTP:
		return f, f.parseHTTP(send)
	case GRPC:
		parts := grpcRequest.FindStringSubmatch(send)
		if parts == nil {
			return nil, fmt.Errorf(`expected a method and its message, such as kv.Store/Get {"key": "{key}"}, got %q`, send)
		}
		f.words = []template{parseTemplate(parts[1]+"/"+parts[2], nil)}
		return f, f.parseJSON(cmp.Or(parts[3], "{}"))
	case Maelstrom:
		f.body = parseTemplate(send, nil)
		return f, nil
	}
	for _, word := range redisWord.FindAllStringSubmatch(send, -1) {
		f.words = append(f.words, parseTemplate(word[1]+word[2]+word[3], nil))
	}
	if len(f.words) == 0 || len(f.headers) > 0 {
		return nil, errors.New("expected a command without headers, such as GET {key}")
	}
	return f, nil
}

func (f *form) parseHTTP(send string) error {
	parts := httpRequest.FindStringSubmatch(send)
	if parts == nil {
		return fmt.Errorf("expected a method, a path, and any body, such as PUT /kv/{key} {value}, got %q", send)
	}
	if _, err := url.ParseRequestURI(parts[2]); err != nil {
		return err
	}
	f.words = []template{parseTemplate(strings.ToUpper(parts[1]), nil), parseTemplate(parts[2], escapeURL)}
	usually := func(contentType string) {
		if _, given := f.headers["content-type"]; !given {
			f.headers["content-type"] = parseTemplate(contentType, nil)
		}
	}
	switch body := parts[3]; {
	case jsonStart.MatchString(body):
		usually("application/json")
		return f.parseJSON(body)
	case formStart.MatchString(body):
		usually("application/x-www-form-urlencoded")
		f.body = parseTemplate(body, escapeURL)
	default:
		f.body = parseTemplate(body, nil)
	}
	return nil
}

// parseJSON makes sure that keys and values can only end up in strings.
func (f *form) parseJSON(body string) error {
	f.body = parseTemplate(body, escapeJSON)
	example := f.body.fill(func(name string) string {
		if slices.Contains(operands[CAS], name) {
			return "zzz" // in no encoding is this a number
		}
		return "1"
	})
	if err := json.Unmarshal([]byte(example), new(any)); err != nil {
		return fmt.Errorf(`%s is not valid JSON; names, "{key}", and "{value}" need double quotes`, body)
	}
	return nil
}

// checkOperands returns an error unless a form sends these placeholders, and has no unknown ones.
func (f *form) checkOperands(needed []string) error {
	sent := f.placeholders()
	allowed := slices.Concat(needed, []string{"level", "request", "client", "sequence", "env.NAME", "init.PATH", "login.PATH"})
	if f.uses(Read) { // the client compares the value, and the store compares the version
		sent = append(sent, "expected")
	}
	for _, name := range sent {
		if !slices.Contains(allowed, name) && !isSecret(name) && !isReference(name) {
			return fmt.Errorf("unknown placeholder {%s}; allowed: {%s}, also with .hex or .base64", name, strings.Join(allowed, "}, {"))
		}
	}
	for _, name := range needed {
		if name == "expected" && !slices.Contains(sent, name) {
			return errors.New("the request must have {expected}, or the key's version as {read.PATH}")
		}
		if !slices.Contains(sent, name) {
			return fmt.Errorf("the request must have {%s}", name)
		}
	}
	return nil
}

func (f *form) placeholders() (names []string) {
	f.fill(func(name string) string {
		names = append(names, name)
		return ""
	})
	return names
}

func (f *form) fill(value func(name string) string) Request { return f.fillInto(nil, value) }

// fillInto appends the request's words to a list.
func (f *form) fillInto(words []string, value func(name string) string) Request {
	r := Request{Words: words, Body: f.body.fill(value)}
	for i := range f.words {
		r.Words = append(r.Words, f.words[i].fill(value))
	}
	if len(f.headers) > 0 {
		r.Headers = make(map[string]string, len(f.headers))
	}
	for name, header := range f.headers {
		r.Headers[name] = header.fill(value)
	}
	return r
}

// template is a text with placeholders. It is split once, so what is filled in is never searched for further ones.
type template struct {
	holes  []hole
	rest   string
	escape func(string) string // nil = not needed
}

type hole struct{ before, name, encoding string }

var placeholder = regexp.MustCompile(`\{(env\.[A-Z_]\w*|(?:status|init|login|read)(?:\.[\w-]+)+?|[a-z][a-z0-9]*(?:\.[a-z0-9-]+)*?)(?:\.(hex|base64))?\}`)

// isSecret reports whether a placeholder is an environment variable, whose name begins with a capital letter.
func isSecret(name string) bool {
	variable, found := strings.CutPrefix(name, "env.")
	return found && variable[0] >= 'A' && variable[0] <= '_'
}

func parseTemplate(text string, escape func(string) string) template {
	between := placeholder.Split(text, -1)
	t := template{rest: between[len(between)-1], escape: escape}
	for i, found := range placeholder.FindAllStringSubmatch(text, -1) {
		t.holes = append(t.holes, hole{between[i], found[1], found[2]})
	}
	return t
}

func (t template) fill(value func(name string) string) string {
	switch len(t.holes) {
	case 0:
		return t.rest
	case 1: // this copies nothing if the placeholder stands alone
		h := &t.holes[0]
		return h.before + t.encode(value(h.name), h.encoding) + t.rest
	}
	var b strings.Builder
	for _, h := range t.holes {
		b.WriteString(h.before)
		b.WriteString(t.encode(value(h.name), h.encoding))
	}
	b.WriteString(t.rest)
	return b.String()
}

// encode returns a placeholder's value as it is sent.
func (t template) encode(text, encoding string) string {
	switch encoding {
	case "hex":
		text = hex.EncodeToString([]byte(text))
	case "base64":
		text = base64.StdEncoding.EncodeToString([]byte(text))
	}
	if t.escape != nil {
		return t.escape(text)
	}
	return text
}

// escapeURL is right for a part of a path, of a query, and of a form.
func escapeURL(text string) string {
	if text == "." || text == ".." {
		return strings.Repeat("%2E", len(text))
	}
	return strings.ReplaceAll(url.QueryEscape(text), "+", "%20")
}

func escapeJSON(text string) string {
	quoted, _ := json.Marshal(text) // it can't fail
	return string(quoted[1 : len(quoted)-1])
}

// Placeholders returns the names of those whose values the driver has to supply.
func (c *Call) Placeholders() []string {
	return slices.DeleteFunc(c.allPlaceholders(), func(name string) bool { return isSecret(name) || isReference(name) })
}

func (c *Call) allPlaceholders() (names []string) {
	texts := slices.Concat([]string{c.Send}, slices.Sorted(maps.Values(c.Headers)), slices.Sorted(maps.Values(c.Levels)))
	for _, h := range parseTemplate(strings.Join(texts, " "), nil).holes {
		names = append(names, h.name)
	}
	return names
}
