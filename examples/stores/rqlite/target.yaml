# rqlite, a replicated SQLite. To build the server: go build -C examples/stores/rqlite -o ./ tool
version: 1
name: rqlite
doc: A table in rqlite, whose reads have several levels of consistency
command: ["{here}/rqlited", -node-id, "{id}", -http-addr, "{address}", -raft-addr, "{address.raft}",
  -bootstrap-expect, "{nodes}", -join, "{peers}", -join-interval, 1s, "{data}"]
ports: [client, raft]
peers: { each: "{peer.address.raft}", self: true }
ready: { http: /readyz }
leader: { http: /status, contains: '"state":"Leader"' }

api: http
init: POST /db/execute ["CREATE TABLE IF NOT EXISTS store (key TEXT PRIMARY KEY, value TEXT)"]
read:
  send: POST /db/query?level={level} [["SELECT value FROM store WHERE key = ?", "{key}"]]
  value: results.0.values.0.0
  levels:
    request: POST /db/request?level=linearizable [["SELECT value FROM store WHERE key = ?", "{key}"]]
write: POST /db/execute [["REPLACE INTO store VALUES (?, ?)", "{key}", "{value}"]]
cas:
  send: POST /db/execute [["UPDATE store SET value = ? WHERE key = ? AND value = ?", "{value}", "{key}", "{expected}"]]
  conflict: { field: results.0.rows_affected, is: "" }
not-leader: [leader not found, not leader]

# What rqlite's documentation says of its levels. --judge linearizable shows how much they differ.
levels:
  strong: { reads: linearizable }         # a read goes through the log, like a write
  linearizable: { reads: linearizable }   # the leader asks a majority whether it still leads
  request: { reads: linearizable }        # the same at the endpoint /db/request, which ignores it in this version
  weak: { reads: stale }                  # a member answers if it believes that it leads
  none: { reads: stale }                  # any member answers
