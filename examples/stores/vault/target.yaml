# Vault's key-value engine (version 2) on integrated storage. ../README.md describes it. It needs the program vault.
version: 1
name: vault
doc: Vault's versioned key-value engine on integrated storage
nodes: 3
command: [vault, server, -config=vault.hcl]
ports: [client, cluster]
peers: { each: 'retry_join { leader_api_addr = "http://{peer.address}" }', join: " " }
files:
  vault.hcl: |
    api_addr      = "http://{address}"
    cluster_addr  = "https://{address.cluster}"
    disable_mlock = true
    listener "tcp" {
      address         = "{address}"
      cluster_address = "{address.cluster}"
      tls_disable     = true
    }
    storage "raft" {
      node_id                = "{id}"
      path                   = "{data}"
      performance_multiplier = 1
      snapshot_interval      = "1s"
      snapshot_threshold     = {setting.snapshot-threshold}
      trailing_logs          = {setting.trailing-logs}
      autopilot_update_interval    = "500ms"
      autopilot_reconcile_interval = "1s"
      {peers}
    }
    telemetry { usage_gauge_period = "none", prometheus_retention_time = "0s" }
env:
  DBUS_SESSION_BUS_ADDRESS: /dev/null       # otherwise, a library of Vault may start a D-Bus daemon
  VAULT_RAFT_INITIAL_MMAP_SIZE: "268435456" # in place of 100 GB of address space
settings:
  snapshot-threshold: [8192, 200]
  trailing-logs: [10000, 50]
election-timeout: 5s              # up to 2 s for the election, and 2.5 s until the standbys notice; more after a start
max-value: 256KB

api: http
init:
  - 'PUT /v1/sys/init {"secret_shares": 1, "secret_threshold": 1}'
  - send: 'POST /v1/sys/mounts/kv {"type": "kv-v2"}'
    headers: &token { X-Vault-Token: "{init.root_token}" }
  # New members only vote after they have been stable for a while. Until then, the first one is a majority.
  - send: 'POST /v1/sys/storage/raft/autopilot/configuration {"server_stabilization_time": "1s"}'
    headers: *token
  - { send: GET /v1/sys/storage/raft/autopilot/state, headers: *token, ok: { field: data.voters.2 } }
after-start:
  send: 'PUT /v1/sys/unseal {"key": "{init.keys.0}"}'
  ok: 200                         # a member that is joining stays sealed for a moment, and a second request would unseal it twice

read: { send: "GET /v1/kv/data/{key}", headers: *token, value: data.data.value }
write:
  send: 'PUT /v1/kv/data/{key} {"data": {"value": "{value}"}}'
  headers: *token
  ok: 200                         # even with warnings
cas:
  send: 'PUT /v1/kv/data/{key} {"data": {"value": "{value}"}, "options": {"cas": {read.data.metadata.version}}}'
  headers: *token
  ok: 200
  conflict: { status: 400, says: did not match the current version }
doubtful:
  - no handler for route          # a 404 while a new leader loads its mounts
  - 307                           # a standby also redirects a request that it has already forwarded, if that connection breaks

status:
  send: GET /v1/sys/leader
  leads: { field: is_self, is: true }
  applied: raft_applied_index

levels:
  active: { reads: stale }        # the active member answers without asking a majority, and may have been replaced
