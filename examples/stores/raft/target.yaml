# The store in this folder, on go.etcd.io/raft. Build it first: go build -o examples/stores/raft/ ./examples/stores/raft
version: 1
name: raft-store
doc: A small replicated key-value store on go.etcd.io/raft
command: ["{here}/raft", "{number}", "{address}", "{address.raft}", "{data}", "{peers}"]
env:
  BUG: ""                     # or stale-read, early-ack, forget, no-folder-sync, same-name
ports: [client, raft]
peers: { each: "{peer.number}={peer.link.raft}", self: true }
leader: { http: /.leader }
client: python3 {here}/../http/client.py
simulate: { server: ., client: ./client }
