package etcd

import (
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/history"
)

func TestAReadInATransactionOnlyKeepsAFutureRevision(t *testing.T) {
	for _, c := range []struct{ whole, read, want int64 }{{7, 6, 0}, {7, 7, 0}, {7, 8, 8}, {0, 8, 0}} { // a nested transaction has no revision
		read := &pb.ResponseOp_ResponseRange{ResponseRange: &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: c.read}}}
		answer := &pb.TxnResponse{Header: &pb.ResponseHeader{Revision: c.whole}, Responses: []*pb.ResponseOp{{Response: read}}}
		if got := txnResult(history.Request{Kind: history.Txn}, answer).Responses[0].Header.Revision; got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
