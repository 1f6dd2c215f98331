package program

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
)

func testClient() Client {
	get := func(_ context.Context, t Target, key string) (Result, error) {
		return Result{Found: key != "absent", Value: t.Node, Modified: 3, Revision: 4}, nil
	}
	return Client{
		Get: get, GetLocal: get,
		Put: func(ctx context.Context, _ Target, key, value string) (Result, error) {
			switch key {
			case "refused":
				return Result{}, fmt.Errorf("put: %w", Failed(errors.New("not the leader")))
			case "slow":
				<-ctx.Done()
				return Result{}, ctx.Err()
			}
			return Result{Revision: int64(len(value))}, nil
		},
		Delete: func(context.Context, Target, string) (Result, error) { return Result{Found: true}, nil },
		CAS: func(_ context.Context, _ Target, key, expected, _ string) (Result, error) {
			return Result{Swapped: expected == "a", Found: key != "absent", Value: "a", Revision: 5}, nil
		},
		Status: func(_ context.Context, t Target) (Status, error) {
			return Status{Leader: t.Node, Term: 2, Applied: 7, Hash: t.Ports["http"]}, nil
		},
		AddMember: func(_ context.Context, _ Target, m Member) error { return fmt.Errorf("%v", m) },
		Watch: func(ctx context.Context, _ Target, prefix string, from int64, deliver func(Event)) error {
			deliver(Event{Key: prefix, Deleted: true, Revision: from})
			<-ctx.Done()
			return ctx.Err()
		},
		Maintenance: map[string]func(context.Context, Target) (string, error){
			"snapshot": func(_ context.Context, t Target) (string, error) {
				if login := fmt.Sprintf("%s:%s %v", t.User, t.Password, t.TLS); login != "me:secret &{ca.pem me.pem me.key true}" {
					return "", errors.New(login)
				}
				return "saved", nil
			},
		},
	}
}

// Lines with > go to the program, and it must answer with those with <.
const dialog = `< {"concurrent":true,"supports":["add-member","cas","delete","local-read","maintain:snapshot","read","status","watch","write"],"type":"ready","version":1}
> {"type":"target","version":1,"node":"n2","timeout_ms":20,"ports":{"http":"h:1"},"user":"me","password":"secret",` +
	`"tls":{"cacert":"ca.pem","cert":"me.pem","key":"me.key","insecure_skip_tls_verify":true}}
> {"index":0,"type":"invoke","f":"read","key":"k"}
< {"index":0,"mod":3,"rev":4,"type":"ok","value":"n2"}
> {"index":1,"type":"invoke","f":"local-read","key":"absent"}
< {"index":1,"rev":4,"type":"ok","value":null}
> {"index":2,"type":"invoke","f":"write","key":"k","value":"abc"}
< {"index":2,"rev":3,"type":"ok"}
> {"index":3,"type":"invoke","f":"write","key":"refused","value":"v"}
< {"error":"put: not the leader","index":3,"type":"fail"}
> {"index":4,"type":"invoke","f":"write","key":"slow","value":"v"}
< {"error":"context deadline exceeded","index":4,"type":"info"}
> {"index":5,"type":"invoke","f":"cas","key":"k","value":["a","b"]}
< {"index":5,"rev":5,"type":"ok","won":true}
> {"index":6,"type":"invoke","f":"cas","key":"k","value":["x","b"]}
< {"index":6,"kvs":[{"key":"k","value":"a"}],"rev":5,"type":"ok"}
> {"index":7,"type":"invoke","f":"cas","key":"absent","value":["x","b"]}
< {"index":7,"kvs":[],"rev":5,"type":"ok"}
> {"index":8,"type":"invoke","f":"delete","key":"k"}
< {"deleted":1,"index":8,"type":"ok"}
> {"index":9,"type":"invoke","f":"delete","key":"k","end":"l"}
< {"error":"not sent: the client doesn't support ranges, leases, or past revisions","index":9,"type":"fail"}
> {"index":10,"type":"invoke","f":"status"}
< {"applied":7,"hash":"h:1","index":10,"leader":"n2","members":null,"rev":0,"term":2,"type":"ok"}
> {"index":11,"type":"invoke","f":"add-member","member":{"name":"n3","number":3,"serial":103,"addresses":{"raft":"h:2"},"learner":true}}
< {"error":"{n3 3 103 map[raft:h:2] true}","index":11,"type":"info"}
> {"index":12,"type":"invoke","f":"maintain:snapshot"}
< {"did":"saved","index":12,"type":"ok"}
> {"index":13,"type":"invoke","f":"setup"}
< {"error":"not sent: the client doesn't support \"setup\"","index":13,"type":"fail"}
> {"index":14,"type":"invoke","f":"watch","prefix":"w/","from":9}
< {"index":14,"key":"w/","rev":9,"type":"event","value":null}
> {"index":14,"type":"cancel"}
< {"error":"context canceled","index":14,"type":"info"}`

func TestDialog(t *testing.T) {
	stdin, in := io.Pipe()
	out, stdout := io.Pipe()
	defer time.AfterFunc(10*time.Second, func() { out.Close() }).Stop()
	ended := make(chan error)
	go func() { ended <- Serve(stdin, stdout, testClient()) }()
	answers := bufio.NewScanner(out)
	for text := range strings.SplitSeq(dialog, "\n") {
		if text[0] == '>' {
			fmt.Fprintln(in, text[2:])
		} else if answers.Scan(); answers.Text() != text[2:] {
			t.Errorf("got  %s\nwant %s", answers.Text(), text[2:])
		}
	}
	in.Close()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestBadInput(t *testing.T) {
	for input, want := range map[string]string{
		`{"type":"invoke"}`:      `expected a line of type "target", got "invoke"`,
		`{"type":"target"} nope`: "read a request: invalid character",
	} {
		if err := Serve(strings.NewReader(input), io.Discard, testClient()); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", input, err, want)
		}
	}
	half := testClient()
	half.Append = half.Put
	if err := Serve(strings.NewReader(""), io.Discard, half); err == nil {
		t.Error("a client with Append but without GetList was accepted")
	}
	if err := Serve(strings.NewReader(""), io.Discard, Client{}); err == nil {
		t.Error("a client without Get and Put was accepted")
	}
}
