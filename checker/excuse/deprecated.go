package excuse

// The names of former excuses, which the results of earlier releases have.
//
// Deprecated: Their findings are violations that name a known bug; see verdict.Result.Known.
const (
	KnownBug          = "known-bug"
	ClockEndedSession = "clock-ended-session"
)
