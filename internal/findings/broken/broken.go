// Package broken declares the kinds of findings: each names a rule that a check has found broken.
//
// Their meanings are in checker/anomalies_list.go, and a test makes sure that both have the same kinds. Crashes also have the classes of
// package lastwords as their kinds. Stored results and files of accepted findings contain the values, so none may change.
package broken

// The kinds for reads and writes of keys.
const (
	Answer              = "answer"
	Compaction          = "compaction"
	Early               = "early"
	FailedWrite         = "failed-write"
	FinalMembersDiffer  = "members differ"
	FinalNeverWritten   = "never written"
	FromTheFuture       = "from-the-future"
	Future              = "future"
	InconsistentSession = "inconsistent-session"
	Intermediate        = "intermediate"
	Lost                = "lost"
	LostUpdate          = "lost-update"
	MissedOwnWrite      = "missed-own-write"
	MissingKey          = "missing-key"
	NeverWritten        = "never-written"
	NonMonotonicRead    = "non-monotonic-read"
	NoOrder             = "no-order"
	Stale               = "stale"
	StaleForItsRevision = "stale-for-its-revision"
	WentBack            = "went-back"
	WrongValue          = "wrong-value"
)

// The kinds for revisions.
const (
	CreatedLate           = "created late"
	Effect                = "effect"
	Foretold              = "foretold"
	KeyWentBack           = "key went back"
	NotAsNumbered         = "not as numbered"
	ReadWentBack          = "read went back"
	RefusedAsFuture       = "refused as future"
	RefusedAsMissing      = "refused as missing"
	Reused                = "reused"
	RevisionFromTheFuture = "from the future"
	RevisionWentBack      = "went back"
	TwoKeys               = "two keys"
	TwoValues             = "two values"
	Unasked               = "unasked"
	UsedTwice             = "used twice"
)

// RetryAppliedTwice is the kind that any check of the data has if a list shows that a retried append took effect more than once.
const RetryAppliedTwice = "retry-applied-twice"

// The kinds for transactions.
const (
	DirtyUpdate       = "dirty-update"
	DuplicateElements = "duplicate-elements"
	FutureRead        = "future-read"
	G0                = "G0"
	G1a               = "G1a"
	G1b               = "G1b"
	G1c               = "G1c"
	G2Item            = "G2-item"
	GNonadjacent      = "G-nonadjacent"
	GSingle           = "G-single"
	GarbageRead       = "garbage-read"
	IncompatibleOrder = "incompatible-order"
	Internal          = "internal"
)

// The kinds for sets, queues, counters, and banks.
const (
	AccountMissing   = "account-missing"
	AccountsVanished = "accounts-vanished"
	BelowZero        = "below-zero"
	Diverged         = "diverged"
	Duplicated       = "duplicated"
	ImpossibleSum    = "impossible-sum"
	NoNumber         = "no-number"
	OutOfOrder       = "out-of-order"
	Skipped          = "skipped"
	Unexpected       = "unexpected"
	WrongTotal       = "wrong-total"
)

// The kinds for watches.
const (
	BeforeStart      = "before-start"
	BehindBookmark   = "behind-bookmark"
	BookmarkWentBack = "bookmark-went-back"
	Contradiction    = "contradiction"
	Duplicate        = "duplicate"
	Filter           = "filter"
	NoPrevious       = "no-previous"
	NotAtomic        = "not-atomic"
	Silent           = "silent"
	Unordered        = "unordered"
	Unreliable       = "unreliable"
	WrongPrevious    = "wrong-previous"
	WrongVersion     = "wrong-version"
	WronglyCompacted = "wrongly-compacted"
)

// The kinds for leases.
const (
	AliveAfterRevoke    = "alive-after-revoke"
	EndedInParts        = "ended-in-parts"
	ExistsAfterRevoke   = "exists-after-revoke"
	GrantedChanged      = "granted-changed"
	LeaseNotFound       = "lease-not-found"
	LeaseNotListed      = "lease-not-listed"
	ListedAfterLeaving  = "listed-after-leaving"
	ListedAfterRevoke   = "listed-after-revoke"
	NeverExpired        = "never-expired"
	PutAfterRevoke      = "put-after-revoke"
	RenewedAfterRevoke  = "renewed-after-revoke"
	Vanished            = "vanished"
	VanishedByOldLeader = "vanished-by-old-leader"
	WrongRemainingTime  = "wrong-remaining-time"
)

// The kinds for locks and elections.
const (
	GrantedWithoutKey    = "granted-without-key"
	KeptWaiting          = "kept-waiting"
	LeaderGone           = "leader-gone"
	LeaderNotShown       = "leader-not-shown"
	LeaderRefused        = "leader-refused"
	LeftBehind           = "left-behind"
	ProclaimedWithoutKey = "proclaimed-without-key"
	TwoHolders           = "two-holders"
	TwoLeaders           = "two-leaders"
	WonTooEarly          = "won-too-early"
	WonWithoutKey        = "won-without-key"
	WrongElection        = "wrong-election"
	WrongLeader          = "wrong-leader"
	WrongLeaderKey       = "wrong-leader-key"
)

// The kinds for Raft and the members' data.
const (
	AcknowledgedNotInLog = "acknowledged-not-in-log"
	CommitWentBack       = "commit-went-back"
	CommittedTooEarly    = "committed too early"
	CompactionSkipped    = "compaction-skipped"
	CorruptionAlarm      = "corruption-alarm"
	DataLost             = "data-lost"
	ElectionSafety       = "election-safety"
	HashMismatch         = "hash-mismatch"
	LeaderCompleteness   = "leader-completeness"
	LogMatching          = "log-matching"
	NoStart              = "no-start"
	NoWrites             = "no-writes"
	NotDurable           = "not-durable"
	NotOnMajority        = "not-on-majority"
	ReportedTermWentBack = "term went back"
	StateMachineSafety   = "state-machine-safety"
	TermWentBack         = "term-went-back"
	TooFewVotes          = "too few votes"
	TwiceInLog           = "twice-in-log"
	TwoLeadersInTerm     = "two leaders"
	TwoVotes             = "two votes"
	VotedTwice           = "voted-twice"
)

// The kinds for the members' health.
const (
	Behind            = "behind"
	Exit              = "exit"
	Failed            = "failed"
	HungShutdown      = "hung-shutdown"
	Leak              = "leak"
	MemberListsDiffer = "member-lists-differ"
	MemberStall       = "member-stall"
	NeedlessElections = "needless-elections"
	NoAnswer          = "no-answer"
	NoLeader          = "no-leader"
	NoService         = "no-service"
	NoTransfer        = "no-transfer"
	NotHealed         = "not-healed"
	Stall             = "stall"
	StuckChange       = "stuck-change"
	StuckJoin         = "stuck-join"
)

// The kinds for lists, alarms, and backups.
const (
	AlarmMissing        = "alarm-missing"
	AlarmWithoutEffect  = "alarm-without-effect"
	DamagedBackup       = "damaged-backup"
	HealthyDespiteAlarm = "healthy-despite-alarm"
	RefusedChange       = "refused-change"
	RefusedCleanup      = "refused-cleanup"
	StaleBackup         = "stale-backup"
	UnnamedChange       = "unnamed-change"
	WrongChange         = "wrong-change"
	WrongMembers        = "wrong-members"
)

// The kinds for permissions.
const (
	Allowed         = "allowed"
	AllowedLease    = "allowed-lease"
	AllowedNested   = "allowed-nested"
	AllowedPrevious = "allowed-previous"
	AllowedWatch    = "allowed-watch"
	LoginRefused    = "login-refused"
	OldPassword     = "old-password"
	Refused         = "refused"
	WrongList       = "wrong-list"
)

// The kinds for programs and clients.
const (
	Disturbed     = "disturbed"
	ExtraAnswer   = "extra-answer"
	Hangs         = "hangs"
	MadeUp        = "made-up"
	MembersDiffer = "members-differ"
	NotFailed     = "not-failed"
	OwnAnswer     = "own-answer"
	Protocol      = "protocol"
	Repeated      = "repeated"
)
