package described

import (
	"context"
	"iter"
	"slices"
	"strings"
	"unicode"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
)

// In a history, a list is a text in which each element ends with a space. A store gets the elements without it, and needs another request to
// read a list than to read a value. Only the key shows which one is meant.
const (
	// ListPrefix begins the keys of the lists of a load.
	ListPrefix = "list/"
	// TrialListPrefix begins those of a trial.
	TrialListPrefix = "whitewaterlist"
)

// IsList reports whether a key is that of a list.
func IsList(key string) bool {
	key = keyprefix.Trim(key)
	return strings.HasPrefix(key, ListPrefix) || strings.HasPrefix(key, TrialListPrefix)
}

type localKey struct{}

// Locally returns a context in which a read asks for the member's own state.
func Locally(ctx context.Context) context.Context { return context.WithValue(ctx, localKey{}, true) }

// callFor returns the name of the call that carries out a request, or "".
func callFor(ctx context.Context, r *history.Request) string {
	switch {
	case r.Kind == history.Call:
		return r.Key
	case r.Kind == history.Get && IsList(r.Key):
		return ReadList
	case r.Kind == history.Get && ctx.Value(localKey{}) != nil:
		return LocalRead
	case IsList(r.Key) != (r.Kind == history.Append):
		return ""
	}
	return r.Kind.Function()
}

// elementsOf returns those of a list in JSON, or of a text in which spaces or commas separate them.
func elementsOf(text string) iter.Seq[string] {
	a := Answer{Body: text}
	switch document := a.document().(type) {
	case []any:
		var elements []string
		for _, item := range document {
			elements = append(elements, textOf(item))
		}
		return slices.Values(elements)
	case string:
		text = document
	}
	if strings.TrimSpace(text) == "null" {
		text = ""
	}
	return strings.FieldsFuncSeq(text, func(c rune) bool { return c == ',' || unicode.IsSpace(c) })
}

// listOf returns a store's list as a history has it.
func listOf(text, encoding string) (string, error) {
	if strings.HasPrefix(strings.TrimSpace(text), "[") && tooManyItems(text) {
		return "", errLongAnswer
	}
	var list strings.Builder
	for element := range elementsOf(text) {
		decoded, err := decode(element, encoding)
		if err != nil {
			return "", err
		}
		list.WriteString(decoded + " ")
	}
	return list.String(), nil
}

// onlyNumbers reports whether a list could be one of a load. Anything else may be the store's own words.
func onlyNumbers(list string) bool {
	return strings.Trim(list, "0123456789 ") == ""
}
