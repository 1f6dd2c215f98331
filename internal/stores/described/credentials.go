package described

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// credentials are the values that a run has captured from the responses to Init and Login. They are secrets, and only exist in memory.
type credentials struct {
	mu          sync.Mutex
	initial     captured
	newest      *token // from any member
	logins      map[history.NodeID]*memberLogin
	denial      denial
	initSecrets secrets.Redactor
	recent      []*token // those that a response may still echo
}

// denial is the last refusal of a login that has never succeeded. Stores lock an account after a few of those, at whichever members.
type denial struct {
	why   *unsentError
	at    time.Time
	pause time.Duration // before the next attempt. A new cluster may not have had the user yet
}

// token is the result of one login.
type token struct {
	values   captured
	redactor secrets.Redactor
}

// memberLogin is the state of the login at one member. Most stores accept a token everywhere, so a member first gets the newest one.
type memberLogin struct {
	turn     chan struct{} // guards the other fields. Time passes while it is held, which a mutex would prevent in virtual time
	current  *token
	failure  *unsentError // of the last attempt
	failedAt time.Time
}

const (
	// loginBackoff keeps a load from sending a wrong password with each operation.
	loginBackoff = time.Second
	// recentTokens is enough for the current and the previous token of seven members.
	recentTokens = 14
)

// unsentError says why a request lacks a value from an earlier response.
type unsentError struct {
	reason string
	misfit bool // see Trace

	noToken, loginRefused bool // see reading
}

func (e *unsentError) Error() string { return e.reason }

func redactorFor(values captured) (r secrets.Redactor) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		r = r.With(values[name], "{"+string(name)+"}")
	}
	return r
}

// keepInitial captures values from a successful response to one request of Init. The first response that has a value supplies it.
func (c *client) keepInitial(step string, a *Answer) error {
	all := &c.credentials
	all.mu.Lock()
	defer all.mu.Unlock()
	wanted := c.API.referencesTo(Init)
	values, _ := capture(a, Init, wanted)
	if step != Init { // otherwise, the cluster is new
		maps.Copy(values, all.initial)
	}
	all.initial, all.initSecrets = values, redactorFor(values)
	c.updateRedactor()

	steps := c.API.Steps(Init)
	if next := slices.Index(steps, step) + 1; next < len(steps) {
		wanted = c.forms[steps[next]].references
	}
	missing := slices.DeleteFunc(slices.Clone(wanted), func(r reference) bool { return values[r] != "" })
	_, err := capture(a, Init, missing)
	return err
}

// updateRedactor must be called with the credentials locked.
func (all *Clients) updateRedactor() {
	r := slices.Concat(all.API.Secrets.Redactor(), all.credentials.initSecrets)
	for _, t := range all.credentials.recent {
		r = append(r, t.redactor...)
	}
	all.redactor.Store(&r)
}

// authorize gives an exchange the credentials that its request refers to. If it already has a token, the store has rejected that.
func (x *exchange) authorize(ctx context.Context) (failure *unsentError) {
	if x.form.uses(Init) {
		all := &x.client.credentials
		all.mu.Lock()
		x.initial = all.initial
		all.mu.Unlock()
	}
	for _, r := range x.form.references {
		if r.source() == Init && x.initial[r] == "" {
			return &unsentError{reason: fmt.Sprintf("%sno response to init has given a value for {%s}", history.Unsent, r)}
		}
	}
	if x.form.uses(Login) {
		x.token, failure = x.client.tokenAfter(ctx, x.token)
	}
	return failure
}

// loginAt returns the state of a member's login, and the newest token from any member.
func (all *credentials) loginAt(node history.NodeID) (*memberLogin, *token) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.logins == nil {
		all.logins = map[history.NodeID]*memberLogin{}
	}
	if all.logins[node] == nil {
		all.logins[node] = &memberLogin{turn: make(chan struct{}, 1)}
	}
	return all.logins[node], all.newest
}

// tokenAfter returns a token for the client's member that isn't the rejected one. Concurrent requests share one login.
func (c *client) tokenAfter(ctx context.Context, rejected *token) (*token, *unsentError) {
	login, newest := c.credentials.loginAt(c.node)
	select {
	case login.turn <- struct{}{}:
		defer func() { <-login.turn }()
	case <-ctx.Done():
		return nil, loginFailure(history.DeadlineExceeded, false)
	}
	login.current = cmp.Or(login.current, newest)
	if login.current != nil && login.current != rejected {
		return login.current, nil
	}
	if login.failure == nil || !login.failure.misfit || time.Since(login.failedAt) >= loginBackoff {
		var fresh *token
		fresh, login.failure = c.logInSparingly(ctx)
		if login.failure == nil {
			login.current = fresh
			return fresh, nil
		}
		login.failedAt = time.Now()
	}
	if newest != rejected { // perhaps only the leader serves logins
		login.current = newest
		return newest, nil
	}
	return nil, login.failure
}

// logInSparingly waits four times as long after each denial, until a login has succeeded.
func (c *client) logInSparingly(ctx context.Context) (*token, *unsentError) {
	all := &c.credentials
	all.mu.Lock()
	last, proven := all.denial, all.newest != nil
	all.mu.Unlock()
	if !proven && last.why != nil && time.Since(last.at) < last.pause {
		return nil, last.why
	}
	fresh, failure := c.logIn(ctx)
	if !proven && failure != nil && failure.misfit {
		all.mu.Lock()
		defer all.mu.Unlock()
		all.denial = denial{why: failure, at: time.Now(), pause: 4 * max(last.pause, loginBackoff)}
	}
	return fresh, failure
}

// loginFailure returns the error of a request that has no token.
func loginFailure(reason string, misfit bool) *unsentError {
	return &unsentError{reason: history.Unsent + "login: " + reason, misfit: misfit, noToken: true}
}

func (c *client) logIn(ctx context.Context) (*token, *unsentError) {
	x := c.prerequisite(Login, history.Request{Kind: history.Call, Key: Login})
	defer x.room.release()
	result := x.carryOut(ctx)
	switch {
	case history.NotSent(result.Error):
		return nil, &unsentError{reason: result.Error, loginRefused: x.reading.loginRefused}
	case result.Outcome != history.OK:
		denied := x.reading.meaning == Misfit || x.denied()
		return nil, loginFailure(result.Error, denied)
	}
	values, err := capture(&x.answer, Login, c.API.referencesTo(Login))
	if err != nil {
		return nil, loginFailure(c.redact(err.Error()), true)
	}
	fresh, all := &token{values: values, redactor: redactorFor(values)}, &c.credentials
	c.redactToken(fresh)
	all.mu.Lock()
	defer all.mu.Unlock()
	all.newest = fresh
	return fresh, nil
}

// redactToken adds a token to the recent ones, unless it is among them.
func (c *client) redactToken(t *token) {
	all := &c.credentials
	all.mu.Lock()
	defer all.mu.Unlock()
	if !slices.Contains(all.recent, t) {
		all.recent = append(all.recent[max(0, len(all.recent)+1-recentTokens):], t)
		c.updateRedactor()
	}
}

// usuallyExpired are the responses with which HTTP and gRPC reject a token.
var usuallyExpired = Conditions{{Status: "401"}, {Status: "403"}, {Status: "Unauthenticated"}, {Status: "PermissionDenied"}}

// expiredField is the field of a target file that replaces those.
const expiredField = Login + ".expired"

// expiry returns the condition by which a response rejects the request's token, or nil.
func (f *form) expiry(a *Answer, api *API) *Condition {
	switch {
	case !f.uses(Login):
		return nil
	case len(api.Calls[Login].Expired) > 0:
		return api.Calls[Login].Expired.match(a)
	}
	return usuallyExpired.match(a)
}

// quotable returns the response's words for a message. A successful one that supplies credentials may have more of them than were captured.
func (x *exchange) quotable() string {
	supplies := x.form.name == Login || listName(x.form.name) == Init && x.client.API.CapturesSecrets()
	if supplies && (x.answer.Meaning == Success || x.reading.definite()) {
		return x.answer.Status + " (the body may contain secrets)"
	}
	return x.answer.words()
}
