package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// notes says what users of the command may not expect, and how its load differs from that of etcd's benchmark. endpoints is the number of those
// of an existing cluster, or 0. store is nil without a target file.
func (b *benchmarkCommand) notes(cmd *cobra.Command, s *scenarios.Scenario, store *target.Store, endpoints int) []string {
	members := cmp.Or(endpoints, s.Target.Nodes)
	all := []string{b.noteOnKeys(cmd, &s.Load, endpoints > 0), b.noteOnRanges(&s.Load, endpoints > 0), noteOnMembers(&s.Load, members)}
	etcdClient := !runner.HasClientProgram(s) && (store == nil || store.API != "")
	if differences := b.differences(&s.Load, etcdClient); len(differences) > 0 {
		all = append(all, "unlike in etcd's benchmark, "+strings.Join(differences, "; "))
	}
	return slices.DeleteFunc(all, func(note string) bool { return note == "" })
}

func (b *benchmarkCommand) noteOnKeys(cmd *cobra.Command, l *scenarios.Load, existing bool) string {
	switch {
	case b.name == "stm" && l.TxnOps*(100-l.TxnReadPercent) < 100:
		return "the transactions wrote nothing, as in etcd's benchmark, which rounds down; --txn-wr-percent 100 writes all their keys"
	case b.name == "watch" && l.Keys.KeySpace == 1:
		return "all puts went to one key, as in etcd's benchmark; raise both --watched-key-total and --key-space-size to spread them over more"
	case b.name == "watch" && l.Keys.KeySpace < watchedKeyTotal(cmd):
		return fmt.Sprintf("%d different keys were watched, because etcd's benchmark samples --watched-key-total keys from --key-space-size, with replacement",
			l.Keys.KeySpace)
	case len(b.keys) == 0 && l.Keys.KeySpace == 1:
		return "all puts went to one key (--key-space-size), as in etcd's benchmark"
	case len(b.keys) > 0 && l.FirstPage:
		return fmt.Sprintf("%d generated keys were read instead of the range from %q", l.Keys.KeySpace, b.keys[0])
	case len(b.keys) > 0 && !existing:
		return fmt.Sprintf("the reads of %q found nothing, because the cluster is new; bench-reads writes keys before it reads them", b.keys[0])
	}
	return ""
}

func (b *benchmarkCommand) noteOnRanges(l *scenarios.Load, existing bool) string {
	full := l.Keys.KeySpace >= l.Limit
	if b.name != "txn-mixed" || l.RWRatio == noReads || full && !existing {
		return ""
	}
	note := fmt.Sprintf("each range returned %s of the benchmark's own, where etcd's benchmark lists the whole store",
		verdict.Count(min(l.Keys.KeySpace, l.Limit), "key"))
	if !full {
		note += fmt.Sprintf("; --key-space-size %d fills the ranges", l.Limit)
	}
	return note
}

// noteOnMembers says if the members got unequal loads. A connection of etcd's client takes turns among all of them, and one of ours doesn't.
func noteOnMembers(l *scenarios.Load, members int) string {
	conns := cmp.Or(l.Conns, l.Clients.For(members))
	const nearlyEven = 10 // connections for each member
	if l.TargetLeader || conns%members == 0 || conns >= nearlyEven*members {
		return ""
	}
	got := fmt.Sprintf("only %d of the %d members got requests", conns, members)
	if conns > members {
		got = "some members got more requests than others"
	}
	even := (conns/members + 1) * members
	flags := fmt.Sprint("--conns ", even)
	if l.Clients.For(members) < even {
		flags += fmt.Sprint(" --clients ", even)
	}
	return got + "; try " + flags
}

// uniqueBytes is about how long a value must be to name its run, its client, and its number.
const uniqueBytes = 12

// differences returns what else a server can see of the difference between the two tools. etcdClient says that
// Whitewater's own client for etcd sent the requests.
func (b *benchmarkCommand) differences(l *scenarios.Load, etcdClient bool) (all []string) {
	if l.Keys.ValSize > 0 && len(b.keys) == 0 { // the command writes
		if etcdClient {
			all = append(all, "puts asked for the previous value")
		}
		if l.Keys.ValSize < uniqueBytes {
			all = append(all, fmt.Sprintf("values were unique, and so up to about %d bytes long", uniqueBytes))
		}
	}
	switch b.name {
	case "txn-mixed":
		all = append(all, "all keys were written first")
	case "stm":
		all = append(all, "all keys were written first", "reads weren't wrapped in transactions", "a commit that conflicted also read its keys")
	case "watch-get":
		all = append(all, "the reads asked for the watched key, and not for an absent one")
	}
	if l.Streams > 0 && l.Streams != l.Conns {
		all = append(all, "each stream of watchers had its own connection")
	}
	return all
}
