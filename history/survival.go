package history

// Survival compares the data that a run started from with what one member has at the end. It has only numbers, because the data is the
// user's.
type Survival struct {
	Keys          int64 `json:"keys"`
	KeysLost      int64 `json:"keys_lost,omitempty"`     // missing, or with another value, version, or lease
	KeysReturned  int64 `json:"keys_returned,omitempty"` // that had been deleted, or never existed
	Revisions     int64 `json:"revisions"`               // changes that the store still had, the newest of each key among them
	Compacted     int64 `json:"compacted,omitempty"`     // of these, the ones that a compaction removed
	RevisionsLost int64 `json:"revisions_lost,omitempty"`
	FirstLost     int64 `json:"first_lost,omitempty"` // the store's own revision of the first key or change that is lost
	Leases        int64 `json:"leases"`
	LeasesLost    int64 `json:"leases_lost,omitempty"`
	Stored        int64 `json:"stored"` // keys in the member's database, without those of the load
	Served        int64 `json:"served"` // the same, as the member counts them for a client
}
