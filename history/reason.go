package history

import (
	"strconv"
	"strings"
)

// The classes of errors, in Result.Error, that mean something to checks.
const (
	LeaseNotFound     = "lease not found"
	LeaseExists       = "lease exists"
	KeyNotFound       = "key not found"
	NotElected        = "not elected"
	RevisionCompacted = "compacted"
	FutureRevision    = "future revision"
	OutOfSpace        = "no space"
	PermissionDenied  = "permission denied"
	Corrupt           = "corrupt"
	DeadlineExceeded  = "deadline exceeded"
	Cancelled         = "cancelled"
	// NotSwapped says that another tool has recorded a compare-and-swap as failed, without an error. Figures count it as a conflict.
	NotSwapped = "not swapped"
	// Withdrawn says that the request was waiting for another client when the load ended. Figures leave it out.
	Withdrawn = "withdrawn at the end of the load"
	// ConnectionLimit says that the run's other requests had used up the member's connections, so the error isn't the store's.
	ConnectionLimit = "too many connections from Whitewater"
)

// The classes of requests that never left their client.
const (
	// Unsent begins each of them. The reason follows.
	Unsent       = notSent + ": "
	LoginRefused = Unsent + "login refused"
	NotConnected = Unsent + "no connection"
	NotAccepted  = Unsent + "the member accepts no connection"

	notSent = "not sent"
)

// The values in Meta.ClientFaultKinds.
const (
	ClientGone       = "gone"     // it ended by itself, or couldn't be started again
	ClientMixedUp    = "mixed-up" // it answered a request twice, or one that it never got
	ClientMisbehaved = "other"
)

// NotSent reports whether an error's class says that the request never left its client.
func NotSent(reason string) bool { return strings.HasPrefix(reason, notSent) }

// UnfamiliarAnswer begins the error of an operation whose answer was unlike those before the load. The store may have served it.
const UnfamiliarAnswer = "unfamiliar answer: "

// Unfamiliar reports whether an error's class is that of such an answer.
func Unfamiliar(reason string) bool { return strings.HasPrefix(reason, UnfamiliarAnswer) }

// NoConnection reports whether an error's class says that the request never left its client because the member accepted no connection.
func NoConnection(reason string) bool { return reason == NotConnected || reason == NotAccepted }

// reason writes an error's class: plain words as they are, anything else quoted.
func (t *text) reason(reason string) {
	words := strings.Split(reason, " ")
	for i, word := range words {
		if !plain(strings.TrimRight(word, ",'")) || i == 0 && resultWord(word) {
			t.bare(strconv.Quote(reason))
			return
		}
	}
	t.bare(reason)
}

// reason reads an error's class: a quoted string, or the words up to the end of the result.
func (s *scanner) reason() string {
	if s.ahead(`"`) {
		return s.quoted()
	}
	var words []string
	for !s.done() && !s.ahead(";") && !s.ahead("}") {
		word := s.peek()
		if word == "" {
			s.fail("expected the reason (plain words, or one quoted string), found %s", s.rest())
		}
		s.at += len(word)
		words = append(words, word)
	}
	return strings.Join(words, " ")
}
