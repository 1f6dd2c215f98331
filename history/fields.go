package history

import "time"

// Every field of a record is declared once, and the text form and JSON both follow from that. To add one, give it a line here, or a
// json tag if its record's table is made by tagged. Then give it a value in the example in text_test.go.
//
// The columns are the name in the text form, the name in JSON, and where the value is. A field without a name in a form is written
// there by position, or not at all. The type of the pointer decides how the value is written.

var requestFields = tableOf([]field[Request]{
	{"key", "key", func(r *Request) any { return &r.Key }},
	{"end", "end", func(r *Request) any { return &r.End }},
	{"expect", "", func(r *Request) any { return &r.Expect }},
	{"value", "", func(r *Request) any { return &r.Value }},
	{"", "value", func(r *Request) any { return (*operands)(r) }},
	{"rev", "at", func(r *Request) any { return &r.Revision }},
	{"limit", "limit", func(r *Request) any { return &r.Limit }},
	{"lease", "lease", func(r *Request) any { return &r.Lease }},
	{"ttl", "ttl", func(r *Request) any { return &r.TTL }},
	{"leader", "leader", func(r *Request) any { return &r.Leader }},
	{"wait", "wait", func(r *Request) any { return (*time.Duration)(&r.Wait) }},
	{"user", "user", func(r *Request) any { return &r.User }},
	{"serializable", "serializable", func(r *Request) any { return &r.Serializable }},
	{"keys-only", "keys_only", func(r *Request) any { return &r.KeysOnly }},
	{"count-only", "count_only", func(r *Request) any { return &r.CountOnly }},
	{"", "step", func(r *Request) any { return &r.Step }},
	{"", "options", func(r *Request) any { return &r.Options }},
	{"", "if", func(r *Request) any { return &r.If }},
	{"", "then", func(r *Request) any { return &r.Then }},
	{"", "else", func(r *Request) any { return &r.Else }},
})

var resultFields = tableOf([]field[Result]{
	{"", "kvs", func(r *Result) any { return &r.KVs }}, // first, so that the short form of a get can leave it out
	{"", "won", func(r *Result) any { return &r.Succeeded }},
	{"cas_aborted", "aborted", func(r *Result) any { return &r.Aborted }},
	{"count", "count", func(r *Result) any { return &r.Count }},
	{"deleted", "deleted", func(r *Result) any { return &r.Deleted }},
	{"key", "holder", func(r *Result) any { return &r.Key }},
	{"lease", "granted_lease", func(r *Result) any { return &r.Lease }},
	{"ttl", "ttl_left", func(r *Result) any { return &r.TTL }},
	{"granted", "ttl_granted", func(r *Result) any { return &r.Granted }},
	{"keys", "keys", func(r *Result) any { return &r.Keys }},
	{"leader", "leader_key", func(r *Result) any { return &r.Leader }},
	{"prev", "prev", func(r *Result) any { return &r.Prev }},
	{"rev", "rev", func(r *Result) any { return &r.Header.Revision }},
	{"member", "member", func(r *Result) any { return &r.Header.Member }},
	{"cluster", "cluster", func(r *Result) any { return &r.Header.Cluster }},
	{"term", "term", func(r *Result) any { return &r.Header.Term }},
	{"more", "more", func(r *Result) any { return &r.More }},
	{"unasked", "unasked", func(r *Result) any { return &r.Unasked }},
	{"by", "by", func(r *Result) any { return &r.By }},
	{"", "error", func(r *Result) any { return &r.Error }},
	{"", "responses", func(r *Result) any { return &r.Responses }},
	{"", "said", func(r *Result) any { return &r.Said }},
})

var watchFields = tableOf([]field[Watch]{
	{"", "watch", func(w *Watch) any { return &w.ID }},
	{"", "node", func(w *Watch) any { return &w.Node }},
	{"", "purpose", func(w *Watch) any { return &w.Purpose }},
	{"key", "key", func(w *Watch) any { return &w.Key }},
	{"end", "end", func(w *Watch) any { return &w.End }},
	{"start", "start", func(w *Watch) any { return &w.Start }},
	{"prev-kv", "prev_kv", func(w *Watch) any { return &w.PrevKV }},
	{"progress", "progress", func(w *Watch) any { return &w.Progress }},
	{"fragment", "fragment", func(w *Watch) any { return &w.Fragment }},
	{"no-put", "no_put", func(w *Watch) any { return &w.NoPut }},
	{"no-delete", "no_delete", func(w *Watch) any { return &w.NoDelete }},
	{"needs-leader", "needs_leader", func(w *Watch) any { return &w.NeedsLeader }},
	{"stream", "stream", func(w *Watch) any { return &w.Stream }},
	{"resumes", "resumes", func(w *Watch) any { return (*otherWatch)(&w.Resumes) }},
	{"", "opened", func(w *Watch) any { return &w.Opened }},
	{"", "closed", func(w *Watch) any { return &w.Closed }},
	{"compacted", "compacted", func(w *Watch) any { return &w.Compacted }},
	{"user", "user", func(w *Watch) any { return &w.User }},
	{"error", "error", func(w *Watch) any { return &w.Error }},
}, "watch", "node", "purpose", "opened")

var responseFields = tableOf([]field[WatchResponse]{
	{"", "time", func(r *WatchResponse) any { return &r.At }},
	{"rev", "rev", func(r *WatchResponse) any { return &r.Header.Revision }},
	{"member", "member", func(r *WatchResponse) any { return &r.Header.Member }},
	{"cluster", "cluster", func(r *WatchResponse) any { return &r.Header.Cluster }},
	{"term", "term", func(r *WatchResponse) any { return &r.Header.Term }},
	{"created", "created", func(r *WatchResponse) any { return &r.Created }},
	{"progress", "progress", func(r *WatchResponse) any { return &r.Progress }},
	{"fragment", "fragment", func(r *WatchResponse) any { return &r.Fragment }},
	{"", "events", func(r *WatchResponse) any { return &r.Events }},
}, "time")

// These records have json tags for package encoding/json anyway, so their structs are their tables.
var (
	pairFields          = tagged[KV]()
	compareFields       = tagged[Compare]()
	leaderFields        = tagged[LeaderKey]()
	saidFields          = tagged[Said]()
	ambiguityFields     = tagged[Ambiguity]()
	attemptFields       = tagged[Attempt]()
	optionFields        = tagged[Options]()
	metaFields          = tagged[Meta]()
	faultFields         = tagged[Fault]()
	statusFields        = tagged[Status]()
	evidenceFields      = tagged[Evidence]()
	eraFields           = tagged[Era]()
	leadFields          = tagged[Lead]()
	crashFields         = tagged[LogLine]()
	exitFields          = tagged[Exit]()
	snapshotFields      = tagged[Snapshot]()
	walFields           = tagged[WAL]()
	stateFields         = tagged[HardState]()
	entryFields         = tagged[Entry]()
	sentFields          = tagged[Sent]()
	voteFields          = tagged[Vote]()
	commitFields        = tagged[Commit]()
	awayFields          = tagged[Away]()
	diskFields          = tagged[Disk]()
	savedLogFields      = tagged[SavedLog]()
	savedDatabaseFields = tagged[SavedDatabase]()
	diskStartFields     = tagged[DiskStart]()
)

// Values that are written differently from others of their type.
type (
	operands   Request // what a request writes; of a CAS, the pair of what it expects and what it writes
	otherWatch int     // the ID of a watch; -1 = none
	payload    string  // a key's value. Other strings come again and again, and readers keep each only once
)
