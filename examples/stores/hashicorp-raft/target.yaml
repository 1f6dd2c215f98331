# The store in this directory, on hashicorp/raft. ../README.md describes it.
version: 1
name: hashicorp-raft
doc: A small replicated key-value store on hashicorp/raft
command: ["{here}/hashicorp-raft", "-id={id}", "-http={address}", "-raft={address.raft}", "-data={data}", "-peers={peers}",
  "-log={setting.log}", "-snapshot-threshold={setting.snapshot-threshold}", "-trailing-logs={setting.trailing-logs}",
  "-max-append-entries={setting.max-append-entries}", "-batch={setting.batch}", -election-timeout=500ms]
ports: [client, raft]
peers: { each: "{peer.id}={peer.link.raft}", self: true }
settings:
  log: [bolt, wal]                    # raft-boltdb or raft-wal
  snapshot-threshold: [8192, 200, 20]
  trailing-logs: [10240, 50, 0]
  max-append-entries: [64, 3]
  batch: [false, true]
presets:                              # the settings that a hunt's seeds ask for
  frequent-snapshots:
    - settings: { snapshot-threshold: 20, trailing-logs: 0 }
    - settings: { snapshot-threshold: 20, trailing-logs: 20 }
  occasional-snapshots: { settings: { snapshot-threshold: 200 } }
  small-segments: { settings: { log: wal } }
snapshot-after: 16400                 # by default, only the second snapshot drops entries
events:
  steady: ["log:starting.snapshot", "log:compacting.logs"]
  election: ["log:entering.candidate.state", "log:entering.leader.state"]
  catch-up: ["log:copied.to.local.snapshot", "log:installed.remote.snapshot"]
election-timeout: 1s                  # followers wait for one to two times the flag
promises: [rolling-upgrades, rollbacks]
simulate: { server: ., client: ./client, tags: [enable_antithesis_sdk] }

# The client program sends the operations, because it also reports revisions and watches.
status: { send: GET /status, leader: Leader, term: Term, applied: Applied, hash: Hash, rev: Revision, members: Members }
snapshot: POST /snapshot
transfer-leadership: POST /lead/{id}
remove-member: POST /remove/{id}
add-member: POST /add/{id}
add-learner: POST /add-learner/{id}

levels:
  log: { reads: linearizable }      # a read is an entry of the log
  local: { reads: stale }           # the member answers from its own state
