package described

import (
	"context"
	"errors"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// exchange is one attempt of an operation, from its request to its result.
type exchange struct {
	client    *client
	form      *form
	request   history.Request
	key       string // as the store gets it
	operation leaders.Operation
	room      Room

	referenced bool // another request may use the response
	// The values of the request's own references.
	initial, version captured
	token            *token

	earlier    []history.Attempt
	sent       Request
	words      [3]string // room for those of sent
	answer     Answer
	reading    reading
	uncaptured error // see Trace
}

// spareExchanges saves the largest allocation of a request.
var spareExchanges = sync.Pool{New: func() any { return new(exchange) }}

func (c *client) newExchange(f *form, r *history.Request) *exchange {
	x := spareExchanges.Get().(*exchange)
	x.client, x.form, x.key, x.room.clients = c, f, c.keyFor(r), c.Clients
	x.request = *r
	return x
}

// recycle ends an exchange, which must not be used afterwards.
func (x *exchange) recycle() {
	x.room.release()
	*x = exchange{}
	spareExchanges.Put(x)
}

// carryOut only sends the request again if the store has rejected its token, and so hasn't served it.
func (x *exchange) carryOut(ctx context.Context) history.Result {
	result := x.attempt(ctx)
	if x.reading.field == expiredField {
		x.earlier = append(x.earlier, history.Attempt{Node: x.client.node, Error: result.Error, Rule: x.rule()})
		result = x.attempt(ctx)
	}
	if len(x.earlier) == 0 {
		return result
	}
	return leaders.WithAttempts(result, x.earlier)
}

// unsent returns the result of a request that lacks a value from an earlier response.
func (x *exchange) unsent(ctx context.Context, why *unsentError) history.Result {
	x.answer, x.reading = Answer{Body: why.reason}, reading{noToken: why.noToken, loginRefused: why.loginRefused}
	if why.misfit {
		x.reading.meaning = Misfit
	}
	x.trace(ctx)
	return history.Result{Outcome: history.Fail, Error: why.reason}
}

func (x *exchange) attempt(ctx context.Context) history.Result {
	if why := x.authorize(ctx); why != nil {
		return x.unsent(ctx, why)
	}
	c, known := x.client, x.client.known.Load()
	if x.request.Kind == history.Call { // the trial doesn't try those
		known = nil
	}
	if x.request.Value != "" {
		c.sent.add(x.key, x.request.Value, known != nil && known.openEnded || c.hasSecrets)
	}
	x.sent = x.form.fillInto(x.words[:0], x.operand)
	x.sent.Room, x.sent.wantsHeaders, x.sent.readOnly = &x.room, x.referenced, x.form.reads()
	if err := x.send(ctx, known); err != nil {
		why, _ := errors.AsType[NotSent](err)
		x.answer, x.reading = Answer{Body: err.Error()}, reading{loginRefused: errors.As(err, new(refusedLogin))}
		if why != "" && why != NoConnection && why != overLimit {
			x.reading.meaning = Misfit
		}
		x.recordAccess()
		x.trace(ctx)
		return c.failure(ctx, err)
	}
	if known != nil {
		x.confirm(ctx, known)
	}
	if x.form.isInit && x.reading.meaning == Success {
		x.uncaptured = c.keepInitial(x.form.name, &x.answer)
	}
	x.trace(ctx)
	return x.result(known)
}

// send sends the request, and reads its answer.
func (x *exchange) send(ctx context.Context, known *familiar) (err error) {
	c := x.client
	x.room.release()
	x.answer, err = c.roundTrip(ctx, c.transports[x.form.protocol], x.sent)
	if err == nil && x.answer.Status == ask {
		err = x.followAsk(ctx)
	}
	for range x.answer.refusals {
		x.earlier = append(x.earlier, history.Attempt{Node: c.node, Error: overLimit.Error()})
	}
	if x.answer.retryAfter > 0 && c.Budget != nil {
		c.Budget.BackOff(x.answer.retryAfter)
	}
	if x.answer.Status == moved {
		c.followMove(x.key, x.answer.Body)
	}
	if x.token != nil { // logins at other members may have displaced it
		c.redactToken(x.token)
	}
	if err != nil {
		return err
	}
	x.answer.isStatus = x.form.name == Status
	x.reading = x.form.read(&x.answer, c.API)
	x.recordAccess()
	if x.form.reads() && x.reading.meaning == Success {
		x.form.findValue(&x.reading, &x.answer, x.operand, known)
	}
	if known != nil {
		known.doubt(x)
	}
	return nil
}

// bodyIsValue reports whether the answer is a value and nothing else.
func (x *exchange) bodyIsValue() bool { return x.reading.value != "" && x.form.Value == "" }

func (x *exchange) result(known *familiar) history.Result {
	c, r := x.client, &x.reading
	if !r.definite() || r.resemblance == plainError {
		return x.unserved()
	}
	if r.resemblance != confirmed {
		return x.ambiguousResult(known)
	}
	if x.form.sessions {
		c.sessions.Release(x.operation)
	}
	result := history.Result{Outcome: history.OK, By: x.answer.By, Succeeded: x.form.name == CAS && r.meaning == Success, Said: x.said()}
	result.Aborted = x.aborted()
	if r.value != "" {
		result.KVs = []history.KV{{Key: x.request.Key, Value: x.valueRead(known)}}
	}
	return result
}

// unserved returns the result of an attempt that was refused, or whose outcome is unknown.
func (x *exchange) unserved() history.Result {
	r := &x.reading
	result, words := history.Result{By: x.answer.By}, x.quote()
	switch {
	case r.meaning == Refusal:
		result.Outcome, result.Error = history.Fail, words
		if rule := x.rule(); rule != "" {
			result.Said = &history.Said{Rule: rule}
		}
	case r.cut:
		result.Error = "the response may be truncated: " + words
	case r.resemblance == plainError:
		result.Error = history.UnfamiliarAnswer + words
	default:
		result.Error = words
	}
	return result
}

// quoted is a definite answer, with its words for the history.
type quoted struct {
	status, body, field string // without a body that is only a value
	said                history.Said
}

// said returns the words of a definite answer. Most are the same as the last one to their call, and share its words.
func (x *exchange) said() *history.Said {
	status, body, field := x.answer.Status, x.answer.Body, x.reading.field
	if x.bodyIsValue() {
		body = "…"
	}
	last := x.form.last.Load()
	if last != nil && last.status == status && last.body == body && last.field == field {
		return &last.said
	}
	said := history.Said{Answer: x.quote(), Rule: x.rule()}
	if len(body) > longestQuote { // the history would keep all of it
		return new(said)
	}
	last = &quoted{status, body, field, said}
	x.form.last.Store(last)
	return &last.said
}

const longestQuote = 160

// rule returns the part of the target file without which the answer wouldn't be definite, or "".
func (x *exchange) rule() string {
	if x.reading.field == "" || x.form.protocol == Maelstrom {
		return ""
	}
	return x.client.API.rule(x.reading.field)
}

// valueRead returns the value for the history. One that is far longer than any that was written is wrong anyway, so its end is left out.
func (x *exchange) valueRead(known *familiar) string {
	c, value := x.client, x.reading.value
	if x.form.protocol == Maelstrom {
		return c.numbers.textOf(value)
	}
	if x.form.name == ReadList && onlyNumbers(value) {
		return value
	}
	if most := int(c.sent.longest.Load()) + ownBytes; known != nil && len(value) > most {
		value = value[:most] + "…"
	}
	if !c.hasSecrets || c.sent.hasWhole(x.key, value) || c.sent.hasMessage(value) {
		return value
	}
	return c.redact(value) // the store may have echoed the request
}

// quote returns the answer without what was asked or read, because results count equal errors together.
func (x *exchange) quote() string {
	a, r, read := &x.answer, &x.request, x.reading.raw
	if x.reading.resemblance >= unclear { // it may not be a value
		read = ""
	} else if x.bodyIsValue() {
		return a.Status + " …"
	}
	text := x.quotable()
	if r.Kind == history.Call || x.form.protocol == Maelstrom {
		return x.client.excerpt(text, longestQuote)
	}
	// Long operands go first, so that what follows them is quoted. Short ones go last, because a secret may contain them.
	operands := []string{read, r.Value, r.Expect, x.key}
	text = x.client.redact(head(elide(text, operands, longestQuote), searchedBytes))
	status, rest, _ := strings.Cut(text, " ")
	return clip(status+" "+elide(rest, operands, 2), longestQuote)
}

// elide replaces the operands that have at least some length with an ellipsis.
func elide(text string, operands []string, minBytes int) string {
	for _, operand := range operands {
		if len(operand) >= minBytes {
			text = strings.ReplaceAll(text, operand, "…")
		}
	}
	return text
}

// Trace is a request with its answer, for a message, and for Clients.Learn.
type Trace struct {
	Request   string // the template, because the filled request may contain secrets
	Answer    string
	Status    string // of the response
	Misfit    bool   // waiting is unlikely to bring another answer
	Responded bool   // Answer comes from the store, and isn't an error of the connection
	Denied    bool   // the store has rejected the credentials
	NoToken   bool   // the request wasn't sent, because the login failed
	Described bool   // the target file has a condition for the answer

	Uncaptured error // a successful response to Init lacks a value that other requests use

	Fields Fields // of a successful answer to a call of operators

	sample *sample // nil = the answer isn't definite
}

type traceKey struct{}

// Traced returns a context for one request, which fills in the trace.
func Traced(ctx context.Context, t *Trace) context.Context {
	return context.WithValue(ctx, traceKey{}, t)
}

func (x *exchange) trace(ctx context.Context) {
	t, wanted := ctx.Value(traceKey{}).(*Trace)
	if !wanted {
		return
	}
	r := &x.reading
	*t = Trace{Request: clip(x.form.text, 300), Answer: x.client.excerpt(x.quotable(), 300), Misfit: r.meaning == Misfit, Described: r.by != nil}
	t.Status, t.Responded = x.answer.Status, x.answer.Status != ""
	t.Denied, t.NoToken = x.denied(), r.noToken
	switch {
	case !r.definite(), r.resemblance != confirmed:
	case x.request.Kind == history.Call:
		t.Fields, t.Uncaptured = fieldsOf(x.answer), x.uncaptured
	default:
		t.sample = &sample{outcome: outcome{x.form.name, r.meaning, x.answer.Status}, answer: x.answer, wholeBody: x.bodyIsValue()}
		t.sample.leaves, t.sample.condition = x.leaves(), x.usualCondition()
	}
}
