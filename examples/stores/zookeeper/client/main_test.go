package main

import (
	"encoding/binary"
	"io"
	"net"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

func TestCASByVersion(t *testing.T) {
	for _, c := range []struct {
		name, stored string
		writeCode    int32
		swapped      bool
		aborted      bool
	}{
		{name: "the value matches", stored: "old", swapped: true},
		{name: "the value differs", stored: "other"},
		{name: "the version has changed", stored: "old", writeCode: -103, aborted: true},
	} {
		client, server := net.Pipe()
		idle <- &session{conn: client}
		go respond(server,
			record{}.int(1).long(0).int(-103),
			append(record{}.int(2).long(0).int(0).text(c.stored), make([]byte, 68)...),
			record{}.int(3).long(0).int(c.writeCode))
		result, err := cas(t.Context(), program.Target{}, "k", "old", "new")
		closeIdle()
		if result.Swapped != c.swapped || result.Aborted != c.aborted || err != nil {
			t.Errorf("%s: got %+v, %#v", c.name, result, err)
		}
	}
}

func respond(conn net.Conn, responses ...record) {
	for _, response := range responses {
		var length uint32
		binary.Read(conn, binary.BigEndian, &length)
		io.CopyN(io.Discard, conn, int64(length))
		conn.Write(record{}.text(string(response)))
	}
}
