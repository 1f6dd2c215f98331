// Command client is Whitewater's client program for a key-value bucket of NATS JetStream.
//
// It sends JetStream's requests itself, with nats.go only for the connection, because the library's key-value API repeats some of them.
package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

// A bucket is a stream with such a name, and with a subject for each key.
const (
	stream   = "KV_store"
	subjects = "$KV.store."
)

func main() {
	program.Main(program.Client{
		Get: get, Put: put, CAS: cas, Watch: watch, Setup: create, Status: status, TransferLeadership: transfer,
		Maintenance: map[string]func(context.Context, program.Target) (string, error){"update-stream": update},
	})
}

// subjectOf encodes a key, because dots, spaces, and wildcards mean something in a subject.
func subjectOf(key string) string {
	return subjects + base64.RawURLEncoding.EncodeToString([]byte(key))
}

// get may return an old value at both levels. A revision is the stream's sequence number.
func get(ctx context.Context, t program.Target, key string) (program.Result, error) {
	if t.Level == "direct" {
		return getDirect(ctx, t, key)
	}
	return getFromLeader(ctx, t, key)
}

// getFromLeader asks the member that believes that it leads the stream.
func getFromLeader(ctx context.Context, t program.Target, key string) (program.Result, error) {
	var answer struct {
		Message struct {
			Seq  int64
			Data []byte
		}
	}
	err := api(ctx, t, "STREAM.MSG.GET."+stream, map[string]any{"last_by_subj": subjectOf(key)}, &answer)
	if hasCode(err, noMessage) {
		return program.Result{}, nil
	}
	return program.Result{Found: true, Value: string(answer.Message.Data), Modified: answer.Message.Seq}, err
}

// getDirect asks any member. NATS chooses which, so this can't serve as GetLocal.
func getDirect(ctx context.Context, t program.Target, key string) (program.Result, error) {
	answer, err := request(ctx, t, nats.NewMsg("$JS.API.DIRECT.GET."+stream+"."+subjectOf(key)))
	if err != nil {
		return program.Result{}, err
	}
	switch status, why := answer.Header.Get("Status"), answer.Header.Get("Description"); {
	case status == "404" && why == "Message Not Found":
		return program.Result{}, nil
	case status != "":
		return program.Result{}, fmt.Errorf("status %s: %s", status, why)
	}
	sequence, err := strconv.ParseInt(answer.Header.Get("Nats-Sequence"), 10, 64)
	return program.Result{Found: true, Value: string(answer.Data), Modified: sequence}, err
}

func put(ctx context.Context, t program.Target, key, value string) (program.Result, error) {
	return publish(ctx, t, key, value, nil)
}

// cas takes two requests, because NATS compares revisions and not values. The read may be stale, so another value proves nothing: the
// operation then fails, without an answer.
func cas(ctx context.Context, t program.Target, key, expected, value string) (program.Result, error) {
	last, err := getFromLeader(ctx, t, key)
	if err == nil && (!last.Found || last.Value != expected) {
		err = errors.New("not sent: the key seems to have another value")
	}
	if err != nil {
		return program.Result{}, program.Failed(err)
	}
	r, err := publish(ctx, t, key, value, nats.Header{"Nats-Expected-Last-Subject-Sequence": {strconv.FormatInt(last.Modified, 10)}})
	if hasCode(err, wrongSequence) || hasCode(err, sequenceInFlight) {
		return r, program.Failed(err)
	}
	r.Swapped = err == nil
	return r, err
}

// publish writes a key. An error in the acknowledgment may come after the write was replicated, so it leaves the outcome unknown.
func publish(ctx context.Context, t program.Target, key, value string, header nats.Header) (program.Result, error) {
	var ack struct{ Seq int64 }
	err := exchange(ctx, t, &nats.Msg{Subject: subjectOf(key), Header: header, Data: []byte(value)}, &ack)
	return program.Result{Revision: ack.Seq}, err
}
