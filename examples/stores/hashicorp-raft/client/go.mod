module github.com/whitewater-kv/whitewater/examples/stores/hashicorp-raft/client

go 1.26.0

require github.com/whitewater-kv/whitewater v0.0.0

replace github.com/whitewater-kv/whitewater => ../../../..
