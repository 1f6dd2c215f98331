package described

import (
	"bufio"
	"bytes"
	"net/http"
	"strconv"
)

// readSimpleResponse is the fast path for the usual HTTP/1.1 response, which has arrived in full, states its length, and keeps the
// connection open. It leaves any other response unread, for net/http.
func readSimpleResponse(in *bufio.Reader) (_ Answer, simple bool) {
	buffered, _ := in.Peek(in.Buffered()) // it can't fail
	line, rest, ok := cutLine(buffered)
	if !ok {
		return Answer{}, false
	}
	line, isHTTP11 := bytes.CutPrefix(line, []byte("HTTP/1.1 "))
	code, _, _ := bytes.Cut(line, []byte(" "))
	status, err := strconv.Atoi(string(code))
	if !isHTTP11 || err != nil || len(code) != 3 {
		return Answer{}, false
	}
	if status < http.StatusOK || status/100 == 3 || mayAskToWait(status) {
		return Answer{}, false
	}
	length, body, ok := parseSimpleHeaders(rest)
	if status == http.StatusNoContent {
		length = 0
	}
	if !ok || length != len(body) {
		return Answer{}, false
	}
	answer := Answer{Status: string(code), Body: string(body), Meaning: httpMeaning(status)}
	_, _ = in.Discard(len(buffered)) // it can't fail
	return answer, true
}

// parseSimpleHeaders returns the content length or -1, and what follows the headers. It fails if any header needs more attention.
func parseSimpleHeaders(text []byte) (length int, body []byte, ok bool) {
	length = -1
	for {
		line, rest, ok := cutLine(text)
		if !ok || len(line) == 0 {
			return length, rest, ok
		}
		text = rest
		name, value, found := bytes.Cut(line, []byte(": "))
		switch {
		case !found, !isSimpleName(name), equalsFold(name, "Transfer-Encoding"), equalsFold(name, "Content-Encoding"):
			return 0, nil, false
		case equalsFold(name, "Connection") && !equalsFold(value, "keep-alive"):
			return 0, nil, false
		case equalsFold(name, "Content-Length"):
			stated, err := strconv.ParseUint(string(value), 10, 31)
			if err != nil || length >= 0 {
				return 0, nil, false
			}
			length = int(stated)
		}
	}
}

// cutLine splits off a line of printable ASCII that ends with CRLF.
func cutLine(text []byte) (line, rest []byte, ok bool) {
	for i, c := range text {
		if c < ' ' || c > '~' {
			rest, ok = bytes.CutPrefix(text[i:], []byte("\r\n"))
			return text[:i], rest, ok
		}
	}
	return nil, nil, false
}

func isSimpleName(name []byte) bool {
	for _, c := range name {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9', c == '-':
		default:
			return false
		}
	}
	return len(name) > 0
}

func equalsFold(text []byte, word string) bool {
	return len(text) == len(word) && bytes.EqualFold(text, []byte(word))
}
