package counting

import (
	"bytes"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
)

// The tests of internal/simulation run a rewritten binary.

func TestDecode(t *testing.T) {
	for _, c := range []struct {
		name, code string
		rip, jump  int
		ignores    bool // the flags
	}{
		{name: "RET", code: "c3", ignores: true},
		{name: "CMPQ SP, 16(R14)", code: "493b6610", ignores: true},
		{name: "ADCQ $1, AX", code: "4883d001"},
		{name: "INCQ AX", code: "48ffc0"},
		{name: "MOVQ $imm64, AX", code: "48b80102030405060708"},
		{name: "MOVW $imm16, 8(SP)", code: "66c74424080102"},
		{name: "CMPL x(SB), $0", code: "833d0102030400", rip: 2, ignores: true},
		{name: "TESTL $imm32, (AX)", code: "f70001020304", ignores: true},
		{name: "NOTL AX", code: "f7d0"},
		{name: "MOVQ (TLS), R14", code: "644c8b3425f8ffffff"},
		{name: "JBE back", code: "76f0", jump: -16},
		{name: "JNE far", code: "0f8500010000", jump: 256},
		{name: "CALL", code: "e8fbffffff", jump: -5, ignores: true},
		{name: "JMP (CX)(AX*8)", code: "ff24c1"},
		{name: "PALIGNR", code: "660f3a0fc108"},
		{name: "CRC32Q", code: "f2480f38f106"},
		{name: "VZEROUPPER", code: "c5f877"},
		{name: "VPSHUFD", code: "c5fd70c11b"},
		{name: "VPERMQ x(SB)", code: "c4e3fd000501020304d8", rip: 5},
		{name: "VMOVDQU64 x(SB)", code: "62f1fe486f0501020304", rip: 6},
	} {
		code, _ := hex.DecodeString(c.code)
		in, ok := decode(append(code, opBreak))
		if !ok || in.size != len(code) || in.rip != c.rip || in.jump != c.jump || in.ignoresFlags() != c.ignores {
			t.Errorf("%s: got %+v, %t", c.name, in, ok)
		}
		if _, ok := decode(code[:len(code)-1]); ok {
			t.Errorf("%s is decoded without its last byte", c.name)
		}
	}
	if len(operands) != 256 || len(operands0F) != 256 {
		t.Errorf("the tables have %d and %d opcodes", len(operands), len(operands0F))
	}
	for _, code := range [][]byte{{0x06}, bytes.Repeat([]byte{0x66}, 20)} {
		if in, ok := decode(code); ok {
			t.Errorf("%x: got %+v", code, in)
		}
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	if _, err := Rewrite([]byte("#!/bin/sh\nexit 0\n")); err == nil {
		t.Error("a script was rewritten")
	}
}

// chunk returns samples without stacks as a member writes them. Each is a meter, a millisecond, and an amount.
func chunk(member string, samples ...[3]int) []byte {
	b := append(order.AppendUint64(nil, uint64(16*len(samples))), member+strings.Repeat("\x00", 64-len(member))...)
	for _, s := range samples {
		b = order.AppendUint64(order.AppendUint32(order.AppendUint32(b, uint32(s[0])), uint32(s[1])), uint64(s[2]))
	}
	return b
}

// twoPuts is a load from 1 s to 2 s, in which n2 leads.
func twoPuts() *history.History {
	put := history.Op{Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK}}
	warmup := put
	warmup.Stage = history.Warmup
	return &history.History{
		Meta:     history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, Epoch: time.Unix(wire.Epoch, 0), LoadStart: time.Second, LoadEnd: 2 * time.Second},
		Ops:      []history.Op{warmup, put, put},
		Statuses: []history.Status{{At: time.Second / 2, Leader: "n1"}, {At: time.Second, Leader: "n2"}},
	}
}

func TestCount(t *testing.T) {
	const i, s, m = int(instructions), int(sent), int(memory)
	file := slices.Concat(Orders{}.Bytes(),
		chunk("n1", [3]int{i, 999, 7000}, [3]int{i, 1000, 100}, [3]int{m, 2001, 10}),
		chunk("n2", [3]int{i, 1999, 1000}, [3]int{i, 2000, 7000}, [3]int{s, 1500, 30}, [3]int{s, 1500, 50}, [3]int{m, 2001, 20}),
		chunk("n3", [3]int{i, 1500, 300}, [3]int{m, 2001, 30}),
		chunk("simulated", [3]int{i, 1500, 7000}))
	tally, err := new(Server).Count(bytes.NewReader(file), twoPuts())
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]float64{
		"work.instructions": 700, "work.leader.instructions": 500, "work.follower.instructions": 100,
		"work.messages": 1, "work.sent": 40, "work.memory": 60, "work.follower.memory": 20, "work.syncs": 0,
	} {
		if got, known := tally.Values[name]; !known || got != want {
			t.Errorf("%s: got %g, want %g", name, got, want)
		}
	}
	// Work must never look smaller because samples are missing.
	for _, size := range []int{0, ordersBytes, len(file) - 1, len(file) - 200} {
		if _, err := new(Server).Count(bytes.NewReader(file[:size]), twoPuts()); !errors.Is(err, errCutOff) {
			t.Errorf("%d of %d bytes: got %v", size, len(file), err)
		}
	}
	if _, err := new(Server).Count(bytes.NewReader(file), &history.History{}); !errors.Is(err, ErrNoOperations) {
		t.Errorf("without operations: got %v", err)
	}
}

// A put at the leader waits for three messages and a sync, and at a follower for five. Work in the background delays every other one.
func TestProbe(t *testing.T) {
	h := twoPuts()
	h.Ops = nil
	for n := range 30 {
		op := history.Op{Node: h.Meta.Nodes[n%3], Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK}}
		op.Call = time.Duration(n) * 100 * time.Millisecond
		delays := [phases]time.Duration{lateMessages: 5, slowSyncs: 1}
		if op.Node == "n2" {
			delays[lateMessages] = 3
		}
		op.Return = op.Call + 4*time.Millisecond + (delays[phaseAt(op.Call)]+time.Duration(n%2*2))*Delay
		h.Ops = append(h.Ops, op)
	}
	tally := &Tally{stacks: stacks{profile: &work.Profile{}}, Values: map[string]float64{}, mix: map[history.Kind]float64{history.Put: 1}}
	if err := tally.Probe(bytes.NewReader(Orders{}.Bytes()), h); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]float64{"work.leader.round_trips": 2, "work.follower.round_trips": 3, "work.sync_waits": 1} {
		if got := tally.Values[name]; got != want {
			t.Errorf("%s: got %g, want %g", name, got, want)
		}
	}

	for i := range h.Ops {
		h.Ops[i].Return += time.Second
	}
	clear(tally.Values)
	if err := tally.Probe(bytes.NewReader(Orders{}.Bytes()), h); err != nil || len(tally.Values) > 0 || len(tally.Warnings) != 1 {
		t.Errorf("with operations that overlap: got %v, %q, %v", tally.Values, tally.Warnings, err)
	}
}
