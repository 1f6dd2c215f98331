package described

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// reference is a placeholder for a part of an earlier response, such as {login.auth.token}. Without a path, it stands for the whole body.
type reference string

// sources are the calls whose responses other requests can refer to. The driver fills in those of Status, because they are about a member.
var sources = []string{Init, Login, Read}

// maxCapturedBytes limits a token or a version.
const maxCapturedBytes = 8 << 10

// captured has the values of references. It doesn't change once a request can see it.
type captured map[reference]string

func (r reference) source() string {
	call, _, _ := strings.Cut(string(r), ".")
	return call
}

func isReference(placeholder string) bool {
	return slices.Contains(sources, reference(placeholder).source())
}

// referencesIn returns the references among some placeholders, sorted and without duplicates.
func referencesIn(placeholders []string) (all []reference) {
	for _, name := range placeholders {
		if isReference(name) {
			all = append(all, reference(name))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// referencesTo returns the parts of a call's response that any request uses.
func (a *API) referencesTo(source string) []reference {
	var placeholders []string
	for _, call := range a.Calls {
		for _, name := range call.allPlaceholders() {
			if reference(name).source() == source {
				placeholders = append(placeholders, name)
			}
		}
	}
	return referencesIn(placeholders)
}

// CapturesSecrets reports whether requests use the responses to Init or Login. All of a run's clients must then come from one Clients.
func (a *API) CapturesSecrets() bool {
	return a.NeedsInit() || a.referencesTo(Login) != nil
}

// NeedsInit reports whether any request uses the response to Init.
func (a *API) NeedsInit() bool { return a.referencesTo(Init) != nil }

// uses reports whether a request refers to the response to a call.
func (f *form) uses(source string) bool {
	return slices.ContainsFunc(f.references, func(r reference) bool { return r.source() == source })
}

// checkReferences returns an error if a request refers to a response that can't precede it.
func (a *API) checkReferences(f *form) error {
	for _, r := range f.references {
		switch source := r.source(); {
		case a.Calls[source] == nil:
			return fmt.Errorf("{%s} needs the field %s", r, source)
		case source == Read && f.name != CAS:
			return fmt.Errorf("{%s} is only allowed in cas", r)
		case source == f.name:
			return fmt.Errorf("{%s} is only allowed in requests that follow this one", r)
		}
	}
	return nil
}

// find returns the value of a reference in a response. The error names the fields that it has, but none of their values.
func (r reference) find(a *Answer) (string, error) {
	_, path, hasPath := strings.Cut(string(r), ".")
	value := strings.TrimSpace(a.Body)
	if hasPath {
		value = fieldsOf(*a).Text(path)
	}
	if header, isHeader := strings.CutPrefix(path, headerPrefix); isHeader && value == "" {
		value = a.headerValue(header)
	}
	switch {
	case len(value) > maxCapturedBytes:
		return "", fmt.Errorf("{%s} has %d bytes; allowed: at most %d", r, len(value), maxCapturedBytes)
	case value == "":
		return "", fmt.Errorf("the response to %s has no value for {%s}%s", r.source(), r, availableFields(a.document(), path))
	}
	return strings.Clone(value), nil
}

// headerPrefix begins the path of an HTTP header, as in {read.headers.ETag}.
const headerPrefix = "headers."

// headerValue returns an HTTP header of the response. Cookies come without their attributes, as a request has to send them.
func (a *Answer) headerValue(name string) string {
	if !strings.EqualFold(name, "Set-Cookie") {
		return a.headers.Get(name)
	}
	var cookies []string
	for _, line := range a.headers.Values(name) {
		cookie, _, _ := strings.Cut(line, ";")
		cookies = append(cookies, cookie)
	}
	return strings.Join(cookies, "; ")
}

// availableFields describes the part of a JSON document at which a path ends too early.
func availableFields(part any, path string) string {
	for name := range strings.SplitSeq(path, ".") {
		below := children(part, name)
		if len(below) == 0 {
			break
		}
		part = below[0]
	}
	switch part := part.(type) {
	case map[string]any:
		return "; the available fields are " + clip(strings.Join(slices.Sorted(maps.Keys(part)), ", "), 150)
	case []any:
		return "; the value at that path is a list, indexed from 0"
	}
	return ""
}

// capture returns the values of those references that are about a call. After an error, it still returns those that it has found.
func capture(a *Answer, source string, references []reference) (values captured, err error) {
	values = captured{}
	for _, r := range references {
		if r.source() != source {
			continue
		}
		value, missing := r.find(a)
		if missing != nil {
			err = missing
			continue
		}
		values[r] = value
	}
	return values, err
}
