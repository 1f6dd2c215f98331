package etcd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// etcdctl starts the program of that name for each request.
type etcdctl struct {
	path  string
	flags []string
	env   []string
}

func openEtcdctl(t clients.Target, args []string) (cluster.Client, error) {
	path, err := Etcdctl(context.Background(), args, nil)
	if err != nil {
		return nil, err
	}
	timeout := time.Duration(t.TimeoutMS) * time.Millisecond
	c := &etcdctl{path: path, flags: []string{"--endpoints=" + t.URL, "--write-out=json", "--command-timeout=" + (timeout * 9 / 10).String()}}
	if t.TLS != nil {
		c.flags = append(c.flags, "--cacert="+t.TLS.CA, "--cert="+t.TLS.Cert, "--key="+t.TLS.Key)
	}
	if t.TLS != nil && t.TLS.SkipVerify {
		c.flags = append(c.flags, "--insecure-skip-tls-verify")
	}
	if t.User != "" {
		c.env = []string{"ETCDCTL_USER=" + t.User + ":" + t.Password} // other users can read command lines
	}
	return c, nil
}

// Etcdctl returns the path of the program: that of a release, if the only argument is one, and builds it first if necessary.
// Without an argument, it is the one in PATH.
func Etcdctl(ctx context.Context, args []string, say func(string)) (string, error) {
	if len(args) == 0 {
		path, err := exec.LookPath("etcdctl")
		if err != nil {
			return "", &cluster.EnvironmentError{Doing: "find etcdctl", Err: err, Hint: "install it, or name a release: --client 'etcdctl 3.5.2'"}
		}
		return path, nil
	}
	return releases.Get(ctx, strings.Join(args, " "), releases.Etcdctl, say)
}

func (c *etcdctl) Close() error { return nil }

// Do runs etcdctl once. It doesn't say whether a request that failed was sent, so the outcome is unknown.
func (c *etcdctl) Do(ctx context.Context, r history.Request) history.Result {
	args, input, answer := etcdctlCall(r)
	cmd := exec.CommandContext(ctx, c.path, slices.Concat(c.flags, args)...)
	cmd.Env = slices.Concat(os.Environ(), []string{"ETCDCTL_API=3"}, c.env)
	cmd.Stdin = strings.NewReader(input)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return history.Result{Error: etcdctlError(errs.String(), err)}
	}
	result, err := answer(out.Bytes())
	if err != nil {
		return history.Result{Error: "unreadable answer: " + err.Error()}
	}
	result.Outcome = history.OK
	return result
}

// etcdctlError is the last line of what etcdctl wrote, without its prefix. Earlier lines are the log of its client.
func etcdctlError(said string, err error) string {
	lines := strings.Split(strings.TrimSpace(said), "\n")
	last := strings.TrimPrefix(lines[len(lines)-1], "Error: ")
	return cmp.Or(last, err.Error())
}

// etcdctlCall returns the arguments and the input for a request, and how to read the answer.
func etcdctlCall(r history.Request) (args []string, input string, answer func([]byte) (history.Result, error)) {
	switch r.Kind {
	case history.Put:
		args = []string{"put", "--", r.Key, r.Value}
		if r.Lease != 0 {
			args = append([]string{"put", "--lease=" + strconv.FormatInt(r.Lease, 16)}, args[1:]...)
		}
		return args, "", reads(func(p *pb.PutResponse) (history.Result, *pb.ResponseHeader) { return putResult(p), p.GetHeader() })
	case history.Delete:
		return append([]string{"del", "--prev-kv"}, keysOf(r)...), "", reads(func(p *pb.DeleteRangeResponse) (history.Result, *pb.ResponseHeader) {
			return deleteResult(p), p.GetHeader()
		})
	case history.CAS:
		key := strconv.Quote(r.Key)
		return []string{"txn"}, fmt.Sprintf("value(%s) = %q\n\nput %s %q\n\nget %s\n\n", key, r.Expect, key, r.Value, key), readSwap
	}
	args = []string{"get", "--limit=" + strconv.FormatInt(r.Limit, 10), "--rev=" + strconv.FormatInt(r.Revision, 10)}
	if r.Serializable {
		args = append(args, "--consistency=s")
	}
	if r.KeysOnly || r.CountOnly { // --count-only doesn't write JSON
		args = append(args, "--keys-only")
	}
	return append(args, keysOf(r)...), "", reads(func(p *pb.RangeResponse) (history.Result, *pb.ResponseHeader) {
		if r.CountOnly {
			return history.Result{Count: p.GetCount()}, p.GetHeader()
		}
		return rangeResult(r.Kind, p), p.GetHeader()
	})
}

// keysOf are the arguments for a key or a range.
func keysOf(r history.Request) []string {
	switch r.End {
	case "":
		return []string{"--", r.Key}
	case "\x00":
		return []string{"--from-key", "--", r.Key}
	}
	return []string{"--", r.Key, r.End}
}

// reads returns a function that reads etcdctl's JSON, which has the names of etcd's messages.
func reads[M any, P interface {
	*M
	proto.Message
}](result func(P) (history.Result, *pb.ResponseHeader)) func([]byte) (history.Result, error) {
	return func(out []byte) (history.Result, error) {
		message := P(new(M))
		if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(out, message); err != nil {
			return history.Result{}, err
		}
		r, header := result(message)
		r.Header = headerOf(header)
		return r, nil
	}
}

// readSwap reads the answer to a compare-and-swap. The names in it depend on the release.
func readSwap(out []byte) (history.Result, error) {
	var said struct {
		Header    json.RawMessage
		Succeeded bool
		Responses []struct {
			Response map[string]struct{ KVs []json.RawMessage }
		}
	}
	if err := json.Unmarshal(out, &said); err != nil {
		return history.Result{}, err
	}
	header := new(pb.ResponseHeader)
	if err := protojson.Unmarshal(said.Header, header); err != nil {
		return history.Result{}, err
	}
	result := history.Result{Succeeded: said.Succeeded, Header: headerOf(header)}
	if len(said.Responses) != 1 {
		return result, errors.New("expected one response")
	}
	for _, response := range said.Responses[0].Response {
		for _, raw := range response.KVs {
			kv := new(mvccpb.KeyValue)
			if err := protojson.Unmarshal(raw, kv); err != nil {
				return result, err
			}
			result.KVs = append(result.KVs, kvOf(kv))
		}
	}
	return result, nil
}
