package scenarios

import (
	"fmt"
	"strings"
	"testing"
)

func TestPortNumbers(t *testing.T) {
	for list, want := range map[string]string{
		"[client, grpc = client+1000, cql=9042]": "[client grpc cql] map[cql:9042 grpc:client+1000]",
		"[client, client=9042]":                  `port "client" is named twice`,
		"[client=80]":                            "ports: client=80: expected a port from 1024 to 65535",
		"[client, client+1]":                     "as in raft, cql=9042, or grpc=client+1000",
	} {
		store, err := ParseTarget("kv.yaml", []byte("version: 1\ncommand: [kv]\nclient: ./client\nports: "+list), Names{})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(store.Ports, store.PortNumbers)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", list, got, want)
		}
	}
}
