// Package valuetrace follows the values that clients write through the members' messages and files.
//
// Each value is unique, so it can be found without knowing the store's formats: as plain text, in base64, or in hexadecimal. A trace only
// says where a value was seen. It may also have been in a compressed snapshot, and a member may have rejected a message that had it.
package valuetrace

import (
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// File is the file of a run with its Trace, as compressed JSON.
const File = "values.json.zst"

// Trace is what a Tracer has seen. Its times are those of the history.
type Trace struct {
	Messages Medium `json:"messages"` // between members
	Files    Medium `json:"files"`
	// Until is when the tracer reached a limit, and stopped; 0 = it didn't.
	Until time.Duration `json:"until_ns,omitempty"`
	// Values has an entry for each value that was looked for, by its Name.
	Values      map[string]map[history.NodeID]*Sighting `json:"values"`
	PowerLosses []PowerLoss                             `json:"power_losses,omitempty"`
}

// Medium says how much a trace knows about one place where values can be.
type Medium struct {
	Observed bool `json:"observed"` // any bytes were seen
	Readable bool `json:"readable"` // any value was among them
}

// Sighting says when a value was first seen at one member; 0 = never.
type Sighting struct {
	Sent     time.Duration `json:"sent_ns,omitempty"`     // a message from it had the value
	Received time.Duration `json:"received_ns,omitempty"` // a message to it had the value
	Written  time.Duration `json:"written_ns,omitempty"`
	Synced   time.Duration `json:"synced_ns,omitempty"`
}

// PowerLoss is one of a member that has lost unsynced changes.
type PowerLoss struct {
	At    time.Duration  `json:"at_ns"`
	Node  history.NodeID `json:"member"`
	Files string         `json:"files"` // their names, as a list for a sentence
}

// A name has at least minMarker bytes up to its first dot, because shorter texts occur by chance, and at most maxName bytes in all.
const minMarker, maxName = 5, 40

// Name returns the part of a value that identifies it, which is all but its padding, or "" if the value can't be traced.
func Name(value string) string {
	marker := markerOf(value)
	if marker == "" {
		return ""
	}
	name := value[:len(marker)+len(numbersAt(value[len(marker):]))]
	if name == marker || len(name) > maxName {
		return ""
	}
	return name
}

// markerOf returns the beginning that a value shares with the others of its workload, or "".
func markerOf(value string) string {
	end := strings.IndexByte(value[:min(len(value), maxName)], '.') + 1
	if end < minMarker {
		return ""
	}
	return value[:end]
}

// numbersAt returns the digits and dots with which a text begins.
func numbersAt[T string | []byte](text T) T {
	end := 0
	for end < len(text) && (text[end] == '.' || '0' <= text[end] && text[end] <= '9') {
		end++
	}
	return text[:end]
}
