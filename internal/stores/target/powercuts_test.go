package target

import (
	"bytes"
	"os"
	"testing"
	"testing/fstest"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// The record of a member's file operations is compared with what the member has left.
func TestUnrecordedFiles(t *testing.T) {
	var log bytes.Buffer
	w := writelog.NewWriter(&log)
	w.Add(writelog.Op{Node: "n1", Kind: writelog.Create, Path: "log"})
	w.Add(writelog.Op{Node: "n1", Kind: writelog.Write, Path: "log", Data: []byte("a")})
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	s, a := &Store{Files: map[string]string{"kv.conf": ""}}, &fstest.MapFile{Data: []byte("a")}
	for want, files := range map[string]fstest.MapFS{
		"": {"n1/data/log": a, "n1/kv.conf": a, "n1/member.log": a, "n1/unsynced/1": a},
		"{data}/log differs from the recorded writes": {"n1/data/log": {Data: []byte("b")}},
		"wal is outside of {data}":                    {"n1/data/log": a, "n1/wal/0": a},
	} {
		members := t.TempDir()
		if err := os.CopyFS(members, files); err != nil {
			t.Fatal(err)
		}
		disks, err := s.powerCuts(t.Context(), cluster.FileLog{Log: bytes.NewReader(log.Bytes()), Scratch: t.TempDir(), Nodes: []history.NodeID{"n1"}, Members: members})
		if err != nil || disks["n1"].Unrecorded != want || disks["n1"].Moments != 2 {
			t.Errorf("got %+v, %v; want %q", disks["n1"], err, want)
		}
	}
}
