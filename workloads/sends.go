package workloads

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Sends returns which kinds of requests a workload sends with this mix (nil = its default), so that a client program that
// can't send one of them is refused before the run. It returns nothing for a workload that isn't in All.
func (w Workload) Sends(mix map[string]int) (kinds []history.Kind) {
	if len(mix) == 0 {
		mix = w.Params.Mix
	}
	add := func(more []history.Kind) {
		for _, kind := range more {
			if !slices.Contains(kinds, kind) {
				kinds = append(kinds, kind)
			}
		}
	}
	add(sends[w.Name][""])
	for operation, weight := range mix {
		if weight == 0 {
			continue
		}
		add(sends[w.Name][operation])
		if part, err := Find(operation); err == nil && w.Name == "mixed" {
			add(part.Sends(nil))
		}
	}
	slices.Sort(kinds)
	return kinds
}

// sends lists the requests of each workload: those for an operation of its mix, and under "" those that it always sends.
var sends = map[string]map[string][]history.Kind{
	"register": {
		"read": {history.Get}, "write": {history.Put}, "cas": {history.CAS, history.Put, history.Get}, "delete": {history.Delete},
	},
	"kv": {
		"get": {history.Get}, "put": {history.Put}, "cas": {history.CAS, history.Put, history.Get}, "delete": {history.Delete},
		"delete-range": {history.Delete}, "range": {history.Range}, "prefix": {history.Range}, "limit": {history.Range},
		"count": {history.Range}, "keys": {history.Range}, "past": {history.Range}, "serializable": {history.Range, history.Get},
		"txn": {history.Txn}, "put-lease": {history.Grant, history.Put}, "revoke": {history.Grant, history.Put, history.Revoke},
		"compact": {history.Compact, history.Get},
	},
	"append": {"": {history.Txn}},
	"wr":     {"": {history.Txn}},
	"bank":   {"": {history.Txn, history.Range}},
	"set":    {"add": {history.Txn}, "read": {history.Get}, "add-element": {history.Put}, "read-elements": {history.Range}},
	"watch": {
		"put": {history.Put}, "delete": {history.Delete}, "delete-range": {history.Delete}, "txn": {history.Txn},
		"compact": {history.Compact, history.Put},
	},
	"watch-many": {"put": {history.Put}, "delete": {history.Delete}, "compact": {history.Compact, history.Put}},
	"lease": {
		"":       {history.Grant, history.Put, history.KeepAlive, history.TimeToLive, history.Get, history.Range},
		"revoke": {history.Revoke},
	},
	"discovery": {
		"":      {history.Grant, history.Put, history.KeepAlive, history.TimeToLive, history.Get, history.Range},
		"leave": {history.Delete, history.Revoke}, "revoke": {history.Revoke},
	},
	"lock":     {"": {history.Grant, history.Lock, history.Unlock, history.Revoke}, "outlast": {history.KeepAlive}, "persist": {history.KeepAlive, history.Range}},
	"lock-set": {"": {history.Grant, history.Lock, history.Unlock, history.Revoke, history.Get, history.Put}},
	"lock-etcd-set": {
		"":       {history.Grant, history.Lock, history.Unlock, history.Revoke, history.Get, history.Txn},
		"exists": {history.KeepAlive},
	},
	"election": {
		"":        {history.Grant, history.Campaign, history.Proclaim, history.Leader, history.Revoke},
		"resign":  {history.Resign},
		"observe": {history.Resign},
		"outlast": {history.KeepAlive, history.Resign},
		"persist": {history.KeepAlive, history.Resign, history.Range},
	},
	"kubernetes": {
		"create": {history.Txn}, "update": {history.Txn, history.Get}, "delete": {history.Txn, history.Get}, "get": {history.Get},
		"list": {history.Range}, "event": {history.Grant, history.Txn}, "compact": {history.Compact, history.Get},
	},
	"auth": {
		"": {history.Auth, history.Get}, "range": {history.Range}, "put": {history.Put}, "delete": {history.Delete}, "txn": {history.Txn}, "divide": {history.Txn},
		"serializable": {history.Range}, "lease": {history.Grant, history.Put, history.Revoke, history.TimeToLive}, "list": {history.Inspect},
		"change": {history.Auth, history.Inspect},
	},
	"api": {
		"put": {history.Put}, "keep": {history.Put, history.Append}, "delete": {history.Delete}, "range": {history.Range}, "txn": {history.Txn}, "txn-past": {history.Txn}, "txn-replace": {history.Txn},
		"lease": {history.Grant, history.KeepAlive, history.TimeToLive, history.Revoke}, "compact": {history.Compact}, "inspect": {history.Inspect}, "operate": {history.Inspect},
		"probe": {history.Inspect}, "maintain": {history.Inspect},
	},
	"edges":              {"call": {history.Call}, "fatal": {history.Call}, "read": {history.Call}, "list": {history.Inspect}},
	"reads":              {"": {history.Get}},
	"serializable-reads": {"": {history.Get}},
	"puts":               {"": {history.Put}},
	"ranges":             {"": {history.Range}},
	"txn-mixed":          {"": {history.Txn}},
	"txn-put":            {"": {history.Txn}},
	"watch-latency":      {"": {history.Put}},
	"lease-keepalive":    {"": {history.Grant, history.KeepAlive}},
	"stm":                {"": {history.Txn}},
}
