package described

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

func speakHTTP(node history.NodeID, way cluster.Way) func(*connection) exchanger {
	return func(c *connection) exchanger {
		request := &http.Request{}
		return func(r Request) (Answer, error) {
			if err := writeRequest(c.out, way.Endpoint, r); err != nil {
				return Answer{}, err
			}
			unwritten := c.flush() // a server may refuse a large request without reading it, so there can be an answer after an error
			if _, err := c.in.Peek(1); errors.Is(err, io.EOF) {
				return Answer{}, io.ErrUnexpectedEOF
			} else if err != nil {
				return Answer{}, err
			}
			request.Method = r.Words[0]
			if unwritten == nil && request.Method != http.MethodHead && !r.wantsHeaders {
				answer, simple := readSimpleResponse(c.in)
				if simple {
					return answer, nil
				}
			}
			response, err := http.ReadResponse(c.in, request)
			for err == nil && response.StatusCode < http.StatusOK {
				response, err = http.ReadResponse(c.in, request)
			}
			if err != nil {
				return Answer{}, err
			}
			c.last = response.Close || unwritten != nil
			answer := Answer{Status: strconv.Itoa(response.StatusCode), Meaning: httpMeaning(response.StatusCode)}
			if mayAskToWait(response.StatusCode) {
				answer.retryAfter = parseRetryAfter(response.Header.Get("Retry-After"))
			}
			if r.wantsHeaders {
				answer.headers = response.Header
			}
			if to, bad := response.Location(); bad == nil && response.StatusCode/100 == 3 {
				answer.redirectTo(response.StatusCode, to, leaders.Named(to.Host, way.Addresses, node))
			}
			err = answer.readBody(response, r.Room)
			return answer, err
		}
	}
}

func mayAskToWait(status int) bool {
	return status == http.StatusTooManyRequests || status == http.StatusServiceUnavailable
}

// parseRetryAfter reads a number of seconds or a date (RFC 9110, section 10.2.3). It returns 0 for anything else.
func parseRetryAfter(text string) time.Duration {
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(text); err == nil {
		return max(0, time.Until(date))
	}
	return 0
}

// writeRequest writes nothing if it returns an error.
func writeRequest(out *bufio.Writer, endpoint string, r Request) error {
	method, path := r.Words[0], r.Words[1]
	if strings.ContainsFunc(path, needsEscape) {
		parsed, err := url.Parse("http://" + endpoint + path)
		if err != nil {
			return NotSent("the path is invalid")
		}
		path = parsed.RequestURI()
	}
	names := make([]string, 0, 4)
	for name, value := range r.Headers {
		if !slices.Contains(ownHeaders, name) {
			names = append(names, name)
		}
		if strings.ContainsAny(value, "\r\n\x00") || strings.TrimSpace(value) != value {
			return NotSent("the header " + name + " has an invalid value")
		}
	}
	writeAll(out, method, " ", path, " HTTP/1.1\r\nHost: ", cmp.Or(r.Headers["host"], endpoint),
		"\r\nUser-Agent: ", cmp.Or(r.Headers["user-agent"], "whitewater"),
		"\r\nAccept-Encoding: ", cmp.Or(r.Headers["accept-encoding"], "identity"), "\r\n")
	slices.Sort(names)
	for _, name := range names {
		writeAll(out, http.CanonicalHeaderKey(name), ": ", r.Headers[name], "\r\n")
	}
	if r.Body != "" || method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch {
		writeAll(out, "Content-Length: ", strconv.Itoa(len(r.Body)), "\r\n")
	}
	writeAll(out, "\r\n", r.Body)
	return nil
}

// ownHeaders are those that writeRequest takes care of.
var ownHeaders = []string{"host", "user-agent", "accept-encoding", "content-length", "transfer-encoding"}

func needsEscape(c rune) bool {
	switch c {
	case '"', '#', '<', '>', '\\', '^', '`', '{', '|', '}':
		return true
	}
	return c <= ' ' || c > '~'
}

// writeAll leaves an error to the next Flush.
func writeAll(out *bufio.Writer, texts ...string) {
	for _, text := range texts {
		_, _ = out.WriteString(text)
	}
}

func (a *Answer) readBody(response *http.Response, room *Room) error {
	var body io.Reader = response.Body
	switch encoding := strings.ToLower(response.Header.Get("Content-Encoding")); {
	case response.Body == http.NoBody:
		return nil
	case encoding == "" || encoding == "identity":
		a.openEnded = response.ContentLength < 0 && len(response.TransferEncoding) == 0
	case encoding == "gzip":
		unpacked, err := gzip.NewReader(body)
		if err != nil {
			return err
		}
		body = &limitedReader{from: unpacked, room: room}
	default:
		return fmt.Errorf("the response has the encoding %q; allowed: identity, gzip", response.Header.Get("Content-Encoding"))
	}
	var bytes []byte
	var err error
	if length := response.ContentLength; body == response.Body && length > 0 && length <= ownBytes {
		bytes = make([]byte, length)
		_, err = io.ReadFull(body, bytes)
	} else {
		bytes, err = io.ReadAll(body)
	}
	if err != nil {
		return err
	}
	a.Body = string(bytes)
	return nil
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

// redirectTo notes where an answer points. Servers also send 301 and 302 after they have done the work, but not to another
// member.
func (a *Answer) redirectTo(status int, to *url.URL, member history.NodeID) {
	a.redirect = "redirect to " + cmp.Or(string(member), to.Host+to.Path)
	if member != "" && (status == http.StatusMovedPermanently || status == http.StatusFound) {
		a.Meaning = Refusal
	}
}
