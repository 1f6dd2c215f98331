package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

// The ways to lose evidence.
const (
	missing    = "missing"
	slow       = "slow"
	truncated  = "truncated"
	unfamiliar = "unfamiliar"
)

const (
	slowResponse = 3 * time.Second
	// slowRecovery is how long the store refuses clients if faults are to find nothing that works.
	slowRecovery = 9 * time.Second
)

// lossOf returns how the next response on a channel is degraded, or "". A store that left all reads or writes unanswered wouldn't be
// correct, so only some of those are lost.
func (m *member) lossOf(channel string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.channel != channel || m.writes < lossFrom {
		return ""
	}
	m.responses++
	switch ofLoad := channel == "reads" || channel == "writes"; {
	case ofLoad && m.loss != unfamiliar && m.responses%3 != 0, !ofLoad && m.name != victimName:
		return ""
	}
	return m.loss
}

func (m *member) recovering() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.channel == "faults" && m.loss == slow && time.Since(m.lossSince) < slowRecovery
}

// through sends an endpoint's responses through a channel that may be degraded.
func (m *member) through(channel string, serve endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/kv" && m.recovering() {
			http.Error(w, "not ready", http.StatusServiceUnavailable)
			return
		}
		code, body := serve(r)
		switch m.lossOf(channel) {
		case missing:
			panic(http.ErrAbortHandler)
		case slow:
			<-time.After(slowResponse)
		case truncated:
			body = body[:len(body)/2]
		case unfamiliar:
			body = `{"mode":"degraded","data":` + body + "}"
		}
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		w.WriteHeader(code)
		io.WriteString(w, body)
	}
}

// degradeFields changes one field of a status, if the channel is "status.FIELD". m.mu is held.
func (m *member) degradeFields(fields map[string]any) {
	name, ofField := strings.CutPrefix(m.channel, "status.")
	switch {
	case !ofField || m.writes < lossFrom:
	case m.loss == missing:
		delete(fields, name)
	case m.loss == unfamiliar:
		fields[name] = map[string]any{"now": fields[name]}
	}
}

// send sends a request to a peer. If the channel "faults" is degraded, it bypasses the link: always, after the link has failed a greeting,
// or while greetings still use the link.
func (m *member) send(to, method, path, body string) (int, string) {
	p := m.peers[to]
	address := p.direct
	switch {
	case m.channel != "faults" || m.loss == slow:
		address = p.link
	case m.loss == unfamiliar:
		go request(p.link, http.MethodPost, "/ignored", "")
	case m.loss == truncated:
		if code, _ := request(p.link, http.MethodPost, "/ignored", ""); code == http.StatusOK {
			address = p.link
		}
	}
	return request(address, method, path, body)
}

var peerClient = http.Client{Timeout: 300 * time.Millisecond}

func request(address, method, path, body string) (int, string) {
	r, err := http.NewRequest(method, "http://"+address+path, strings.NewReader(body))
	if err != nil {
		return http.StatusBadRequest, err.Error()
	}
	response, err := peerClient.Do(r)
	if err != nil {
		return http.StatusGatewayTimeout, "no response"
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return http.StatusGatewayTimeout, "no response"
	}
	return response.StatusCode, string(text)
}

// reportFailure has the victim crash, or log a harmless error if it is correct, through a log that may be degraded. m.mu is held.
func (m *member) reportFailure() {
	report := "error: the connection to n2 was reset, and will be opened again\n"
	if m.victimHas("crash") {
		report = "panic: the log is corrupt\n\ngoroutine 1 [running]:\nmain.commit()\n\tmember.go:1 +0x1\n"
		defer close(m.crashed)
	}
	switch {
	case m.channel != "logs":
		fmt.Fprint(os.Stderr, report)
	case m.loss == slow:
		time.AfterFunc(slowResponse, func() { fmt.Fprint(os.Stderr, report) })
	case m.loss == truncated:
		fmt.Fprint(os.Stderr, report[:3])
	case m.loss == unfamiliar:
		fmt.Fprintf(os.Stderr, "\x00\xff%x\n", report)
	}
}
