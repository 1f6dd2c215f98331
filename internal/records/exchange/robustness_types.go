package exchange

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
)

// The JSON of etcd's robustness tests (tests/robustness/model and report in etcd's repository): an operation of
// Porcupine's, with etcd's request and what is known of its response. Members of answers that aren't named here are passed
// over; those of requests only if they are zero.
type (
	robustOp struct {
		ClientId     int
		Input        known[robustRequest]
		Call, Return int64 // nanoseconds since the test began
		Output       robustResponse
	}
	robustRequest struct {
		Type        string
		Range       *robustRange
		Txn         *robustTxn
		LeaseGrant  *robustLease
		LeaseRevoke *robustLease
		Compact     *robustCompact
	}
	robustRange struct {
		Start, End      string
		Limit, Revision int64
		KeysOnly        bool
	}
	robustPut struct {
		Key     string
		Value   robustValue
		LeaseID int64
	}
	robustTxn struct {
		Conditions                               []robustCondition
		OperationsOnSuccess, OperationsOnFailure []robustStep
	}
	robustCondition struct {
		Key                               string
		ExpectedRevision, ExpectedVersion int64
	}
	robustStep struct {
		Type   string
		Range  robustRange
		Put    robustPut
		Delete struct{ Key string }
	}
	robustLease   struct{ LeaseID int64 }
	robustCompact struct{ Revision int64 }

	// robustResponse is an answer, or an error that leaves open whether the request took effect.
	robustResponse struct {
		Txn         *robustAnswers
		Range       *robustPairs
		ClientError string // the store refused
		Revision    int64  // −1: the answer is of no use for ordering
		Member      string `json:"member-id"` // in hexadecimal, since etcd 3.7
		Persisted   bool   // found in a member's log by the test, after the fact
		Error       string
	}
	robustAnswers struct {
		Failure bool // the conditions did not hold
		Results []struct {
			robustPairs
			Deleted int64
		}
	}
	robustPairs struct {
		KVs   []robustPair
		Count int64
	}
	robustPair struct {
		Key string
		robustVersion
	}
	robustVersion struct {
		Value                robustValue
		ModRevision, Version int64
	}
	// robustValue is a value of less than 20 bytes, or the hash of a longer one (FNV-1a).
	robustValue struct {
		Value string
		Hash  uint32
	}

	// robustWatch is a watch with all that it was sent.
	robustWatch struct {
		Request   known[robustWatchRequest]
		Responses []struct {
			Events           []robustEvent
			IsProgressNotify bool
			Revision         int64
			Time             int64
			Error            string
		}
	}
	robustWatchRequest struct {
		Key                                        string
		Revision                                   int64
		WithPrefix, WithProgressNotify, WithPrevKV bool
	}
	robustEvent struct {
		Type      string
		Key       string
		Value     robustValue
		Revision  int64
		IsCreate  bool
		PrevValue *robustVersion
	}
)

// text is the value, or what stands for it.
func (v robustValue) text() string {
	if v.Hash != 0 {
		return fmt.Sprintf("fnv32a:%08x", v.Hash)
	}
	return v.Value
}

// known is a request without unknown options. One that is set may change what the right answer is.
type known[T any] struct{ request T }

// UnmarshalJSON reads the request, or names the option that isn't known.
func (k *known[T]) UnmarshalJSON(data []byte) error {
	var all any
	loose := json.NewDecoder(bytes.NewReader(data))
	loose.UseNumber()
	if err := loose.Decode(&all); err != nil {
		return err
	}
	if err := json.Unmarshal(data, &k.request); err != nil {
		return err
	}
	dropZeros(all)
	set, err := json.Marshal(all)
	if err != nil {
		return err
	}
	strict := json.NewDecoder(bytes.NewReader(set))
	strict.DisallowUnknownFields()
	if err := strict.Decode(new(T)); err != nil {
		return fmt.Errorf("a request has the option %s, which this release of Whitewater doesn't know, so its response can't be checked",
			strings.TrimPrefix(err.Error(), "json: unknown field "))
	}
	return nil
}

// dropZeros removes the members of objects that are zero or empty, at any depth. It reports whether the value is so itself.
func dropZeros(value any) (zero bool) {
	switch v := value.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(_ string, member any) bool { return dropZeros(member) })
		return len(v) == 0
	case []any:
		for _, item := range v {
			dropZeros(item)
		}
		return len(v) == 0
	}
	return value == nil || value == false || value == "" || value == json.Number("0")
}
