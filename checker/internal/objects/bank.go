package objects

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// BankPrefix begins the key of every account.
const BankPrefix = "bank/"

// Bank judges accounts whose total never changes: every read of all of them shows that total, and no balance is
// ever below zero. Any one answer is a snapshot, so this holds for serializable reads too, however stale.
func Bank(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("bank", h, lim)
	nothing := fmt.Sprintf("no full read of %q", BankPrefix)
	if rules := lim.Rules(h); !rules.Names(BankPrefix) {
		return f.Done(0, "", nothing)
	}
	b := &bank{Findings: f}
	for i := range h.Ops {
		if b.opening(&h.Ops[i].Request) {
			break
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.OK {
			b.read(op)
		}
	}
	if len(b.accounts) == 0 && b.looks > 0 {
		f.Doubt("no-opening", "the total is not known: no transaction creates all accounts at once")
	}
	return f.Done(b.snapshots, fmt.Sprintf("%d snapshots of %d accounts all hold %d, and no balance was below zero", b.snapshots, len(b.accounts), b.total),
		nothing)
}

type bank struct {
	*check.Findings
	accounts  []string
	total     int64
	looks     int         // answers that show any account
	snapshots int         // answers that show all
	right     *history.Op // the last of them that added up
}

// opening takes the accounts and their total from the transaction that creates them all, unless they exist.
func (b *bank) opening(r *history.Request) bool {
	if r.Kind != history.Txn || len(r.Then) < 2 || len(r.If) != len(r.Then) {
		return false
	}
	var accounts []string
	total := int64(0)
	for i := range r.Then {
		put, compare := &r.Then[i], &r.If[i]
		balance, err := strconv.ParseInt(put.Value, 10, 64)
		absent := compare.Number == 0 && compare.Op == "=" && compare.Value == ""
		if put.Kind != history.Put || !strings.HasPrefix(put.Key, BankPrefix) || err != nil || !absent {
			return false
		}
		accounts, total = append(accounts, put.Key), total+balance
	}
	b.accounts, b.total = accounts, total
	return true
}

// read judges what an operation shows of the accounts.
func (b *bank) read(op *history.Op) {
	var asked []*history.Request // for everything in a range, or for a single key
	shown := map[string]string{}
	verdict.EachAnswer(&op.Request, &op.Result, func(r *history.Request, res *history.Result) {
		if r.CountOnly || r.KeysOnly {
			return
		}
		for i := range res.KVs {
			if kv := &res.KVs[i]; strings.HasPrefix(kv.Key, BankPrefix) {
				shown[kv.Key] = kv.Value
			}
		}
		if !res.More && !r.Partial() {
			asked = append(asked, r)
		}
	})
	all, missing := len(b.accounts) > 0, ""
	for _, key := range b.accounts {
		all = all && slices.ContainsFunc(asked, func(r *history.Request) bool { return r.Covers(key) })
		if _, ok := shown[key]; !ok && missing == "" {
			missing = key
		}
	}
	if len(shown) == 0 {
		if all && b.right != nil && b.right.Return < op.Call && !op.Request.Serializable {
			b.Fail(verdict.OfOps(broken.AccountsVanished, op.ID, b.right.ID), fmt.Sprintf("op %d saw no account, although op %d had seen all of them before",
				op.ID, b.right.ID), b.beside(op))
		}
		return
	}
	b.looks++
	total, wrong := sum(b.Findings, op, shown)
	switch {
	case wrong != "":
		b.Fail(verdict.OfOps(broken.NoNumber, op.ID), fmt.Sprintf("op %d saw %q as the balance of %s", op.ID, shown[wrong], wrong), []history.Op{*op})
		return
	case !all:
		return
	case missing != "":
		b.Fail(verdict.OfOps(broken.AccountMissing, op.ID), fmt.Sprintf("op %d saw %d accounts and not %s, which was created together with them",
			op.ID, len(shown), missing), b.beside(op))
	case total != b.total:
		b.Fail(verdict.OfOps(broken.WrongTotal, op.ID), fmt.Sprintf("op %d saw balances that add up to %d; the accounts were created with %d",
			op.ID, total, b.total), b.beside(op))
	default:
		b.right = op
	}
	b.snapshots++
}

// beside is a wrong answer with the last one before it that was right.
func (b *bank) beside(op *history.Op) []history.Op {
	if b.right != nil {
		return []history.Op{*b.right, *op}
	}
	return []history.Op{*op}
}

// sum adds up the balances of accounts, none of which may be below zero. It returns the account whose balance isn't a number, if there is one.
func sum(f *check.Findings, op *history.Op, shown map[string]string) (total int64, wrong string) {
	for _, account := range verdict.SortedKeys(shown) {
		balance, err := strconv.ParseInt(shown[account], 10, 64)
		if err != nil {
			return 0, account
		}
		if balance < 0 {
			f.Fail(verdict.OfOps(broken.BelowZero, op.ID), fmt.Sprintf("op %d saw a balance of %d for %s", op.ID, balance, account), []history.Op{*op})
		}
		total += balance
	}
	return total, ""
}

// judgeAccounts judges the accounts of another tool's bank: every read shows the same total, and no balance below zero. Reads may be
// snapshots of the past, so nothing else is checked.
func judgeAccounts(_ context.Context, f *check.Findings, name string, ops []*history.Op) {
	var first *history.Op
	expected, doubted := int64(0), false
	for _, op := range ops {
		if what, _ := applied(op); what != "read" || op.Result.Outcome != history.OK {
			continue
		}
		shown := map[string]string{}
		for _, kv := range op.Result.KVs {
			shown[kv.Key] = kv.Value
		}
		total, wrong := sum(f, op, shown)
		switch {
		case wrong != "":
			if !doubted {
				f.Doubt("unreadable-value", "op %d saw %q as the balance of %s, which is not a whole number", op.ID, shown[wrong], wrong)
			}
			doubted = true
		case first == nil:
			first, expected = op, total
		case total != expected:
			f.Fail(verdict.OfOps(broken.WrongTotal, op.ID, first.ID), fmt.Sprintf("op %d saw balances that add up to %d; op %d saw %d",
				op.ID, total, first.ID, expected), []history.Op{*first, *op})
		}
	}
	if first == nil && !doubted {
		f.Doubt("never-read", "%s was never read", name)
	}
}
