package described

import (
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// denialStatuses are those with which HTTP, gRPC, and Redis reject credentials.
var denialStatuses = []string{"401", "403", "Unauthenticated", "PermissionDenied", "NOAUTH", "WRONGPASS", "NOPERM"}

// badRequestStatuses are those with which they reject a request that they don't understand.
var badRequestStatuses = []string{"400", "404", "405", "415", "422", "501", "InvalidArgument", "Unimplemented"}

// Rejected reports whether the store has turned a request away, going by the usual meaning of its status. The checks don't rely on that.
func Rejected(r history.Result) bool {
	status, _, _ := strings.Cut(r.Error, " ")
	return r.Outcome == history.Fail || slices.Contains(denialStatuses, status) || slices.Contains(badRequestStatuses, status)
}

// denied reports whether the response rejects the request's credentials, and the target file gives it no other meaning.
func (x *exchange) denied() bool {
	return x.reading.by == nil && slices.Contains(denialStatuses, x.answer.Status)
}

// trackDenials notes whether the store still accepts the credentials from the environment, which Whitewater can't renew.
func (x *exchange) trackDenials() {
	switch since := &x.client.deniedSince; {
	case !x.form.fromEnv, IsOperatorCall(x.form.name):
	case x.reading.definite():
		since.Store(nil)
	case x.denied():
		since.CompareAndSwap(nil, new(time.Now()))
	}
}

// DeniedFor returns for how long the store has rejected the credentials from the environment without accepting them once. all may be nil.
func (all *Clients) DeniedFor() (duration time.Duration, denied bool) {
	if all == nil {
		return 0, false
	}
	since := all.deniedSince.Load()
	if since == nil {
		return 0, false
	}
	return time.Since(*since), true
}
