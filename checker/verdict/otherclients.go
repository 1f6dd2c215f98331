package verdict

import "slices"

// OfMembers reports whether a check compares members with each other and with Raft's rules, and not answers with the store's claims.
func OfMembers(check string) bool { return byMembers[check] }

// byMembers are the checks that compare members with each other and with Raft's rules. These must hold for all writes.
var byMembers = map[string]bool{"raft": true, "hashes": true, "survival": true, "leader-terms": true, "crashes": true, "assertions": true, "leaks": true, "recovery": true, "activity": true, "availability": true, "client": true, "power-cuts": true}

// Failed reports whether another client's writes could be the reason for a violation.
func Failed(results []Result) bool {
	return slices.ContainsFunc(results, func(r Result) bool { return r.Verdict == Fail && !byMembers[r.Checker] })
}
