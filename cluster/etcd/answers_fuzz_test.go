package etcd

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/history"
)

// answerSeeds are answers as etcdctl and the gateway write them, whole and with parts missing.
var answerSeeds = []string{
	"", "null", "{}", `{"header":null,"kvs":[{}]}`, `{"code":14,"message":"etcdserver: no leader"}`, `{"code":"OK"}`,
	`{"header":{"revision":2,"raft_term":2},"kvs":[{"key":"eA==","value":"MQ==","mod_revision":2,"version":1}],"count":1}`,
	`{"header":{"revision":3},"deleted":1,"prev_kvs":[{"key":"eA=="}]}`,
	`{"header":{"revision":3},"succeeded":true,"responses":[{"Response":{"ResponsePut":{}}}]}`,
	`{"header":{"revision":"3"},"responses":[{"Response":{"response_range":{"kvs":[{"key":"eA==","value":"Mg=="}]}}},{}]}`,
}

// Whatever etcdctl writes is an error, or an answer that the journal can hold.
func FuzzEtcdctlAnswer(f *testing.F) {
	for _, seed := range answerSeeds {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, kind := range simple {
			op := history.Op{Request: history.Request{Kind: kind, Key: "x"}}
			_, _, answer := etcdctlCall(op.Request)
			var err error
			if op.Result, err = answer(data); err != nil {
				continue
			}
			if !json.Valid(data) {
				t.Fatalf("%v: accepted as %+v", kind, op.Result)
			}
			op.Result.Outcome = history.OK
			if _, err := history.ReadJSONL(bytes.NewReader(history.AppendRecord(nil, history.Record{Return: &op}))); err != nil {
				t.Fatalf("%v: %v", kind, err)
			}
		}
	})
}

// Whatever the gateway answers, only JSON with the status 200 counts as a success.
func FuzzGatewayAnswer(f *testing.F) {
	for _, seed := range answerSeeds {
		f.Add([]byte(seed), true)
		f.Add([]byte(seed), false)
	}
	f.Fuzz(func(t *testing.T, data []byte, ok bool) {
		g := newGateway("canned://gateway", nil)
		g.http.RegisterProtocol("canned", cannedAnswer{data, ok})
		read, txn := new(pb.RangeResponse), new(pb.TxnResponse)
		for _, err := range []error{
			g.Invoke(t.Context(), "/etcdserverpb.KV/Range", new(pb.RangeRequest), read),
			g.Invoke(t.Context(), "/etcdserverpb.KV/Txn", new(pb.TxnRequest), txn),
		} {
			if err == nil && (!ok || !json.Valid(data)) {
				t.Errorf("accepted, with success = %v", ok)
			}
		}
		if got := rangeResult(history.Range, read); len(got.KVs) != len(read.Kvs) {
			t.Errorf("%d pairs of %d", len(got.KVs), len(read.Kvs))
		}
	})
}

// cannedAnswer answers every request in the same way, without a connection.
type cannedAnswer struct {
	body []byte
	ok   bool
}

func (c cannedAnswer) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if !c.ok {
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_, err := w.Write(c.body)
	return w.Result(), err
}
