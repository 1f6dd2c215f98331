package linearizable

import (
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Source gives a history's records to each, one after another, as often as it is asked. torn says that its end is missing.
type Source func(each func(history.Record) error) (torn bool, err error)

// Streamed is what judging the records of a Source came to.
type Streamed struct {
	Results []verdict.Result
	// History is what was kept: everything but operations, watches and the members' files.
	History *history.History
	Ops     int // in the history
}
