package target

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

const (
	probeTimeout = time.Second
	answerBytes  = 1 << 20 // how much of an answer is searched
)

// prober asks one member.
type prober struct {
	member     *members.Member
	address    string // on which it listens for clients
	assertions *assertionLog
	leads      atomic.Bool // the last answer to leader

	builds        []*equipment // in the order of upgrades
	equipped      atomic.Pointer[equipment]
	configuredFor *addresses                        // with which its placeholders were last replaced
	files         atomic.Pointer[map[string]string] // that its build has given it
	programs      sync.Map                          // what it was seen to execute, by the place of the build

	asker    cluster.Asker // its process of the client program; nil = there is none
	supports []string      // the requests of that

	said   atomic.Pointer[ownWords]         // its last answer to the file's request for a status
	listed atomic.Pointer[[]history.NodeID] // the members in its last status

	turn        chan struct{} // see lock
	ownEnv      []string      // the variables that it has apart from those of the file
	restartArgs []string      // nil = it is started again as it was
	starts      atomic.Int64
	rejoins     atomic.Int64          // how often it has been started again without its data
	unprepared  atomic.Pointer[error] // why the request after its last start hasn't succeeded yet

	leaving     atomic.Bool                // its removal has been asked for
	accepted    atomic.Pointer[acceptance] // of that; nil = there is none
	removal     atomic.Pointer[removal]    // nil = it is part of the cluster, or may still be
	spared      atomic.Bool                // its last removal was given up
	retired     atomic.Bool                // its data must not be used again
	stranded    atomic.Bool                // it couldn't be added again
	maintenance atomic.Pointer[string]     // what its last maintenance request did
}

// build returns the build that the member has now.
func (p *prober) build() *equipment { return p.equipped.Load() }

// with replaces the placeholders of a probe.
func (p Probe) with(full func(string) string) Probe {
	expanded := Probe{HTTP: full(p.HTTP), Contains: p.Contains}
	for _, word := range p.Command {
		expanded.Command = append(expanded.Command, full(word))
	}
	return expanded
}

// isReady returns why the member isn't ready, or nil.
func (p *prober) isReady(ctx context.Context) error {
	if why := p.unprepared.Load(); why != nil {
		return *why
	}
	if ready := p.build().ready; !ready.zero() {
		return p.ask(ctx, ready)
	}
	if slices.Contains(p.supports, cluster.AskReady) {
		_, err := p.request(ctx, probeTimeout, cluster.Question{F: cluster.AskReady})
		return err
	}
	return p.connect(ctx)
}

// connect returns why the member's port for clients accepts no connection, or nil.
func (p *prober) connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	return p.member.Accepts(ctx)
}

// ask returns nil if the member gives the expected answer.
func (p *prober) ask(ctx context.Context, question Probe) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	ask := p.get
	if len(question.Command) > 0 {
		ask = p.run
	}
	answer, err := ask(ctx, question)
	if err == nil && !strings.Contains(answer, question.Contains) {
		err = fmt.Errorf("its response doesn't contain %q", question.Contains)
	}
	return err
}

func (p *prober) get(ctx context.Context, question Probe) (string, error) {
	url := "http://" + question.HTTP
	if strings.HasPrefix(question.HTTP, "/") {
		url = "http://" + p.address + question.HTTP
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := p.client().Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, answerBytes))
	if response.StatusCode < 200 || response.StatusCode > 299 {
		return "", fmt.Errorf("%s answers %s", url, response.Status)
	}
	return string(answer), err
}

// client uses no proxy, follows no redirects, and opens a connection for each question, because members may be restarted.
func (p *prober) client() *http.Client {
	return &http.Client{
		Transport:     &http.Transport{DisableKeepAlives: true, DialContext: p.dial},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

func (p *prober) dial(ctx context.Context, _, address string) (net.Conn, error) {
	return p.member.Dial(ctx, address)
}

// run runs a probe's command on the member's machine.
func (p *prober) run(ctx context.Context, question Probe) (string, error) {
	answer, err := p.member.Run(ctx, question.Command[0], question.Command[1:]...)
	if err != nil && p.member.Redact != nil { // it quotes the output
		err = errors.New(p.member.Redact(err.Error()))
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", question.Command[0], err)
	}
	return answer, nil
}
