package described

import (
	"bufio"
	"cmp"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/leaders"
)

func speakHTTP(node history.NodeID, way cluster.Way) func(*connection) exchanger {
	return func(c *connection) exchanger {
		out := bufio.NewWriter(c.Conn)
		return func(r Request) (Answer, error) {
			request, err := newHTTPRequest(way.Endpoint, r)
			if err != nil {
				return Answer{}, err
			}
			// A server may refuse a large request without reading it, so there can be an answer after an error.
			unwritten := cmp.Or(request.Write(out), out.Flush())
			response, err := http.ReadResponse(c.in, request)
			for err == nil && response.StatusCode < http.StatusOK {
				response, err = http.ReadResponse(c.in, request)
			}
			if err != nil {
				return Answer{}, err
			}
			body, err := io.ReadAll(response.Body)
			c.last = response.Close || unwritten != nil
			answer := Answer{Status: strconv.Itoa(response.StatusCode), Body: string(body), Meaning: httpMeaning(response.StatusCode)}
			if to, bad := response.Location(); bad == nil && response.StatusCode/100 == 3 {
				answer.redirect(response.StatusCode, to, leaders.Named(to.Host, way.Addresses, node))
			}
			return answer, err
		}
	}
}

func newHTTPRequest(endpoint string, r Request) (*http.Request, error) {
	request, err := http.NewRequest(r.Words[0], "http://"+endpoint+r.Words[1], strings.NewReader(r.Body))
	if err != nil {
		return nil, NotSent("the path is invalid")
	}
	for name, value := range r.Headers {
		if strings.ContainsAny(value, "\r\n\x00") || strings.TrimSpace(value) != value {
			return nil, NotSent("the header " + name + " can't carry its value")
		}
		request.Header.Set(name, value)
	}
	request.Host = cmp.Or(r.Headers["host"], request.Host)
	return request, nil
}

func httpMeaning(status int) Meaning {
	switch status {
	case http.StatusNotFound:
		return Absent
	case http.StatusPreconditionFailed:
		return Conflict
	case http.StatusTemporaryRedirect, http.StatusPermanentRedirect, http.StatusMisdirectedRequest:
		return Refusal
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusMethodNotAllowed, http.StatusUnsupportedMediaType,
		http.StatusUnprocessableEntity, http.StatusNotImplemented:
		return Misfit
	case http.StatusAccepted: // it isn't done yet
		return Doubtful
	}
	if status/100 == 2 {
		return Success
	}
	return Doubtful
}

// redirect notes where an answer points. Servers also send 301 and 302 after they have done the work, but not to another
// member.
func (a *Answer) redirect(status int, to *url.URL, member history.NodeID) {
	a.Body = "redirect to " + cmp.Or(string(member), to.Host+to.Path)
	if member != "" && (status == http.StatusMovedPermanently || status == http.StatusFound) {
		a.Meaning = Refusal
	}
}
