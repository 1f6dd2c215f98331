# The store in this directory, on go.etcd.io/raft. Whitewater builds the server and the client from the packages in simulate.
version: 1
name: raft-store
doc: A small replicated key-value store on go.etcd.io/raft
command: ["{here}/raft", "{serial}", "{address}", "{address.raft}", "{data}", "{peers}"]
join-args: ["{serial}", "{address}", "{address.raft}", "{data}", "{peers}", join]
env:
  BUG: ""                     # main.go lists the bugs, such as stale-read
  SNAPSHOT_ENTRIES: "{setting.snapshot-entries}"
settings:
  snapshot-entries: [10000, 300, 60]
presets:
  frequent-snapshots: { settings: { snapshot-entries: 20 } }
  occasional-snapshots: { settings: { snapshot-entries: 100 } }
snapshot-after: 10000
ports: [client, raft]
peers: { each: "{peer.number}={peer.link.raft}", self: true }
levels:
  any: {}                     # each client uses its own member
  leader: {}                  # clients look for the leader, which hides what followers have
status: { send: GET /.status, id: "{serial}", leader: Leader, term: Term, applied: Applied, hash: Hash, rev: Revision, members: Members }
snapshot: PUT /.snapshot
transfer-leadership: PUT /.leader?id={serial}
remove-member: DELETE /.members?id={serial}
add-member: PUT /.members?id={serial}
add-learner: PUT /.members?id={serial}&learner
promises: [rolling-upgrades, rollbacks]
simulate: { server: ., client: ./client }
