package described

import (
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gomodule/redigo/redis"
)

// redisRefusals are the errors with which Redis declines to run a command. CLUSTERDOWN is missing, because some
// stores also say that when a leader is replaced during a write.
var redisRefusals = []string{"MOVED", "READONLY", "LOADING", "MASTERDOWN"}

// hugeLength matches the start of an answer for which the library would set aside gigabytes.
var hugeLength = regexp.MustCompile(`^(\$\d{10}|\*\d{7})`)

func speakRedis(c *connection) exchanger {
	conn := redis.NewConn(c, 0, 0)
	return func(r Request) (Answer, error) {
		var arguments []any
		for _, word := range r.Words[1:] {
			arguments = append(arguments, word)
		}
		if err := errors.Join(conn.Send(r.Words[0], arguments...), conn.Flush()); err != nil {
			return Answer{}, err
		}
		if _, err := c.in.Peek(1); err != nil {
			return Answer{}, err
		}
		if start, _ := c.in.Peek(c.in.Buffered()); hugeLength.Match(start) {
			return Answer{}, errLongAnswer
		}
		reply, err := conn.Receive()
		if said, ok := errors.AsType[redis.Error](err); ok {
			return redisError(string(said)), nil
		}
		if reply == nil {
			return Answer{Status: "nil", Meaning: Absent}, err
		}
		return Answer{Status: "OK", Body: textOf(asJSON(reply)), Meaning: Success}, err
	}
}

func redisError(text string) (a Answer) {
	a.Status, a.Body, _ = strings.Cut(text, " ")
	switch {
	case slices.Contains(redisRefusals, a.Status):
		a.Meaning = Refusal
		if _, address, found := strings.Cut(a.Body, " "); found && a.Status == "MOVED" { // without the key's slot
			a.Body = address
		}
	case hasWords(text, "unknown command"), hasWords(text, "wrong number of arguments"):
		a.Meaning = Misfit
	}
	return a
}

func asJSON(reply any) any {
	switch reply := reply.(type) {
	case []byte:
		return string(reply)
	case int64:
		return json.Number(strconv.FormatInt(reply, 10))
	case redis.Error:
		return map[string]any{"error": string(reply)}
	case []any:
		for i := range reply {
			reply[i] = asJSON(reply[i])
		}
	}
	return reply
}
