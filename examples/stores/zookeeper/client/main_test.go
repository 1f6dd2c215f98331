package main

import (
	"context"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func TestCASByVersion(t *testing.T) {
	for _, c := range []struct {
		name, stored string
		writeCode    int32
		want         program.Result
	}{
		{name: "the value matches", stored: "old", want: program.Result{Swapped: true}},
		{name: "the value differs", stored: "other"},
		{name: "the version has changed", stored: "old", writeCode: codeBadVersion, want: program.Result{Aborted: true}},
	} {
		t.Run(c.name, func(t *testing.T) {
			withMember(t, func(m *member) {
				m.openSession()
				swap := m.start(func(ctx context.Context) (program.Result, error) {
					return cas(ctx, program.Target{}, "k", "old", "new")
				})
				m.respond(m.expect(opSetData), codeBadVersion, "")
				m.respond(m.expect(opGetData), codeOK, c.stored)
				if c.stored == "old" {
					m.respond(m.expect(opSetData), c.writeCode, "")
				}
				swap.expect(c.want, nil)
			})
		})
	}
}

func TestLinearizableReadFollowsAWrite(t *testing.T) {
	withMember(t, func(m *member) {
		m.openSession()
		read := m.startGet("linearizable")
		m.respond(m.expect(opSetData), codeBadVersion, "")
		m.respond(m.expect(opGetData), codeOK, "a")
		read.expect(found("a"), nil)
	})
}
