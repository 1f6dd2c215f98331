package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

var errUsers = errors.New("a generated test doesn't support authentication")

// callOf returns the expression that sends a request with etcd's client.
func callOf(node history.NodeID, req *history.Request) (string, error) {
	for step := range model.Requests(req) {
		switch o := step.Option(); {
		case step.User != "":
			return "", errUsers
		case o.Stream || o.NoOrder || step.Kind == history.Append && step.Value != "":
			return "", fmt.Errorf("etcd's client can't send %s in every release", step)
		}
	}
	switch req.Kind {
	case history.Get, history.Range, history.Put, history.Append, history.Delete, history.CAS, history.Txn:
		return fmt.Sprintf("do(%s, %s)", client(node), opOf(req)), nil
	case history.Compact:
		physical := ""
		if req.Option().Physical {
			physical = ", clientv3.WithCompactPhysical()"
		}
		return fmt.Sprintf("compact(%s, %d%s)", client(node), req.Revision, physical), nil
	case history.Grant:
		if req.TTL < LeastTTL {
			return "", errors.New("the bug needs a lease that expires, so it depends on timing")
		}
		return fmt.Sprintf("grant(%s, %d, %d)", client(node), req.Lease, req.TTL), nil
	case history.Revoke:
		return fmt.Sprintf("revoke(%s, %d)", client(node), req.Lease), nil
	}
	return "", fmt.Errorf("a generated test can't send a request of the kind %q", req.Kind)
}

// arguments are those of a call.
type arguments []string

// option adds clientv3.With… if it is given.
func (a *arguments) option(given bool, format string, args ...any) {
	if given {
		*a = append(*a, "clientv3.With"+fmt.Sprintf(format, args...))
	}
}

func (a arguments) String() string { return strings.Join(a, ", ") }

// span returns the arguments for a key or a range. etcd accepts no empty key.
func span(key, end string) arguments {
	a := arguments{strconv.Quote(cmp.Or(key, "\x00"))}
	a.option(end != "", "Range(%q)", end)
	return a
}

func opOf(req *history.Request) string {
	o, a := req.Option(), span(req.Key, req.End)
	switch req.Kind {
	case history.Put, history.Append:
		a = append(a[:1], strconv.Quote(req.Value))
		a.option(req.Lease != 0, "Lease(%d)", req.Lease)
		a.option(req.Kind == history.Append, "IgnoreValue()")
		a.option(o.KeepLease, "IgnoreLease()")
		a.option(!o.NoPrev, "PrevKV()")
		return fmt.Sprintf("clientv3.OpPut(%s)", a)
	case history.Delete:
		a.option(!o.NoPrev, "PrevKV()")
		return fmt.Sprintf("clientv3.OpDelete(%s)", a)
	case history.CAS:
		txn, _ := asTxn(req, &history.Result{})
		return opOf(txn)
	case history.Txn:
		return fmt.Sprintf("clientv3.OpTxn(%s, %s, %s)", list("Cmp", req.If, compareOf), list("Op", req.Then, opOf), list("Op", req.Else, opOf))
	case history.Get:
		a = a[:1]
	}
	by, descending := strings.CutPrefix(o.Sort, "-")
	a.option(req.Revision != 0, "Rev(%d)", req.Revision)
	a.option(req.Limit != 0, "Limit(%d)", req.Limit)
	a.option(req.Serializable, "Serializable()")
	a.option(req.KeysOnly, "KeysOnly()")
	a.option(req.CountOnly, "CountOnly()")
	a.option(by != "" && !descending, "Sort(clientv3.SortBy%s, clientv3.SortAscend)", fields[by])
	a.option(by != "" && descending, "Sort(clientv3.SortBy%s, clientv3.SortDescend)", fields[by])
	a.option(o.MinMod != 0, "MinModRev(%d)", o.MinMod)
	a.option(o.MaxMod != 0, "MaxModRev(%d)", o.MaxMod)
	a.option(o.MinCreate != 0, "MinCreateRev(%d)", o.MinCreate)
	a.option(o.MaxCreate != 0, "MaxCreateRev(%d)", o.MaxCreate)
	return fmt.Sprintf("clientv3.OpGet(%s)", a)
}

// fields has the client's names for the fields of a pair.
var fields = map[string]string{"key": "Key", "value": "Value", "version": "Version", "mod": "ModRevision", "create": "CreateRevision", "lease": "LeaseValue"}

func compareOf(c *history.Compare) string {
	field, operand := fmt.Sprintf("clientv3.%s(%s)", fields[c.Target], span(c.Key, "")), strconv.FormatInt(c.Number, 10)
	if c.End != "" {
		field += fmt.Sprintf(".WithRange(%q)", c.End)
	}
	if c.Target == "value" {
		operand = strconv.Quote(c.Value)
	}
	return fmt.Sprintf("clientv3.Compare(%s, %q, %s)", field, c.Op, operand)
}

func list[T any](kind string, items []T, expression func(*T) string) string {
	if len(items) == 0 {
		return "nil"
	}
	text := "[]clientv3." + kind + "{\n"
	for i := range items {
		text += expression(&items[i]) + ",\n"
	}
	return text + "}"
}

func watchArguments(w *history.Watch) arguments {
	a := span(w.Key, w.End)
	a.option(w.Start != 0, "Rev(%d)", w.Start)
	a.option(w.PrevKV, "PrevKV()")
	a.option(w.Fragment, "Fragment()")
	a.option(w.NoPut, "FilterPut()")
	a.option(w.NoDelete, "FilterDelete()")
	return a
}

// asTxn returns a compare-and-swap and its answer as the transaction that etcd gets.
func asTxn(req *history.Request, res *history.Result) (*history.Request, *history.Result) {
	txn := &history.Request{
		Kind: history.Txn, If: []history.Compare{{Key: req.Key, Target: "value", Op: "=", Value: req.Expect}},
		Then: []history.Request{{Kind: history.Put, Key: req.Key, Value: req.Value}}, Else: []history.Request{{Kind: history.Get, Key: req.Key}},
	}
	return txn, &history.Result{Succeeded: res.Succeeded, Responses: []history.Result{{KVs: res.KVs, Prev: res.Prev}}}
}
