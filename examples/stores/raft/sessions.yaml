# The store in this directory, with client sessions and lists. The built-in client sends the requests, and retries writes.
version: 1
name: raft-sessions
doc: A small replicated key-value store on go.etcd.io/raft that applies each write once
command: ["{here}/raft", "{serial}", "{address}", "{address.raft}", "{data}", "{peers}"]
env:
  BUG: "{setting.bug}"        # main.go lists the bugs; try --node-arg bug=snapshot-forgets-sessions
  SNAPSHOT_ENTRIES: "{setting.snapshot-entries}"
settings:
  bug: [none]
  snapshot-entries: [10000, 300, 60]
presets:
  frequent-snapshots: { settings: { snapshot-entries: 20 } }
  occasional-snapshots: { settings: { snapshot-entries: 100 } }
snapshot-after: 10000
ports: [client, raft]
peers: { each: "{peer.number}={peer.link.raft}", self: true }
promises: [exactly-once]

api: http
read: GET /{key}
local-read: GET /{key}?local
read-list: GET /{key}
write: PUT /{key}?client={client}&sequence={sequence} {value}
append: POST /{key}?client={client}&sequence={sequence} {value}
delete: DELETE /{key}?client={client}&sequence={sequence}
cas: { send: "PUT /{key}?client={client}&sequence={sequence} {value}", headers: { If-Value: "{expected}" }, conflict: 412 }
not-leader: 503
doubtful: 504

status: { send: GET /.status, id: "{serial}", leader: Leader, term: Term, applied: Applied, hash: Hash, members: Members }
snapshot: PUT /.snapshot
transfer-leadership: PUT /.leader?id={serial}
simulate: { server: . }
