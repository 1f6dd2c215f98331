package trial

import (
	"errors"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
)

func (t *trial) failure(what string, last attempt, hint string) *cluster.EnvironmentError {
	if last.NoToken {
		what, hint = "the login failed", t.change(described.Login, "")
	}
	if last.Denied && t.Running {
		hint = "check the credentials, and that they allow reading, writing, and deleting keys that begin with " + keyprefix.Stem
		if t.api.Is(described.Redis) {
			hint += "; for requirepass, use --user default"
		}
	}
	return &cluster.EnvironmentError{Doing: "smoke-test the store before the load", Err: errors.New(what), Hint: hint, Tail: last.lines()}
}

func (a attempt) lines() []string {
	return []string{fmt.Sprintf("request to %s: %s", a.node, a.Request), "answer: " + a.Answer}
}

// formation says what to check if members don't work together.
func (t *trial) formation() string {
	if t.Running {
		return "check that --endpoints names members of one cluster, with the leader among them, and whether they need TLS or credentials"
	}
	if t.api.Is(described.Maelstrom) {
		return "the node may need one of Maelstrom's services, such as lin-kv, which Whitewater doesn't have; check its member.log"
	}
	return "the cluster may not have formed: read nodes/n1/member.log; with command and peers, check those, and try {peer.address} in place of {peer.link}"
}

// change says where a request is defined.
func (t *trial) change(call, advice string) string {
	switch {
	case t.api == nil:
		return "check the client program's " + call
	case t.api.Protocol == described.Maelstrom:
		return "check how the node handles " + call
	}
	return strings.TrimSuffix("check "+t.api.Place(call)+": "+advice, ": ")
}

func (t *trial) orRefusal(response string) string {
	if t.api == nil || t.api.Protocol == described.Maelstrom {
		return ""
	}
	return "; if " + response + " is a rejection, add it to " + t.api.Place("not-leader")
}
