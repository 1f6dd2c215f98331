// Package doubt names the reasons for which a check is unknown if the store fails its requests. Results and hunts store the names, so they
// never change.
package doubt

// The doubts about a run that has enough operations, but none for a long time.
const (
	NoService = "no-service"
	IdlePhase = "idle-phase"
)

// The other doubts that checks file.
const (
	TooFewOperations       = "too-few-operations"
	TooFewOfAKind          = "too-few-of-a-kind"
	NothingReadBack        = "nothing-read-back"
	MissingFinalReads      = "missing-final-reads"
	UnknownElectionTimeout = "unknown-election-timeout"
	NotRecovered           = "not-recovered"
	FaultNeverStruck       = "fault-never-struck"
)

// The doubts that are named after an excuse.
const (
	LargeStore   = "large-store"
	LossyStore   = "lossy-store"
	SlowStarter  = "slow-starter"
	FloodedStore = "flooded-store"
)

// BothSuspected begins a sentence about an answer that may be the client's mistake or the store's.
const BothSuspected = "the client or the store is wrong: "
