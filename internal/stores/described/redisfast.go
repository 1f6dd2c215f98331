package described

import (
	"bufio"
	"bytes"
	"strconv"
)

// readSimpleReply is the fast path for the usual replies to GET and SET, if they have arrived in full. It leaves any other one unread, for
// readReply.
func readSimpleReply(in *bufio.Reader) (_ Answer, simple bool) {
	buffered, _ := in.Peek(in.Buffered()) // it can't fail
	line, rest, ok := cutLine(buffered)
	answer := Answer{Status: "OK", Meaning: Success}
	switch {
	case !ok || len(line) == 0:
		return Answer{}, false
	case string(line) == "+OK":
		answer.Body = "OK"
	case string(line) == "$-1":
		answer = Answer{Status: "nil", Meaning: Absent}
	case line[0] == '$':
		length, err := strconv.Atoi(string(line[1:]))
		if err != nil || length < 0 || length > len(rest) || !bytes.HasPrefix(rest[length:], []byte("\r\n")) {
			return Answer{}, false
		}
		answer.Body, rest = string(rest[:length]), rest[length+len("\r\n"):]
	default:
		return Answer{}, false
	}
	_, _ = in.Discard(len(buffered) - len(rest)) // it can't fail
	return answer, true
}
