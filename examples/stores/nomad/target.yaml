# Nomad's variables. ../README.md describes it. It needs the program nomad (version 1.4 or later).
version: 1
name: nomad
doc: Nomad's variables, on servers without clients
command: [nomad, agent, -config=nomad.hcl]
ports: [client, rpc, serf]
peers: { each: '"{peer.address.serf}"' }
files:
  nomad.hcl: |
    name      = "{id}"
    data_dir  = "{data}"
    bind_addr = "{host}"
    ports     { http = {port}, rpc = {port.rpc}, serf = {port.serf} }
    advertise { http = "{address}", rpc = "{address.rpc}", serf = "{address.serf}" }
    server {
      enabled                 = true
      bootstrap_expect        = {nodes}
      num_schedulers          = 1
      raft_snapshot_interval  = "1s"
      raft_snapshot_threshold = {setting.snapshot-threshold}
      raft_trailing_logs      = {setting.trailing-logs}
      server_join { retry_join = [{peers}], retry_interval = "1s" }
    }
    # Otherwise, a server that is down for a while is removed, and a majority is no longer what the checks expect.
    autopilot { cleanup_dead_servers = false }
    # The members talk to nothing but each other. Nomad polls for a Consul agent in any case, so it gets a socket that doesn't exist.
    consul { address = "unix://no-consul.sock", auto_advertise = false, server_auto_join = false, client_auto_join = false }
    disable_update_check = true
settings:
  snapshot-threshold: [8192, 200]
  trailing-logs: [10240, 50]
election-timeout: 2s
max-value: 60KB
promises: [rolling-upgrades]      # Nomad doesn't support downgrades

api: http
read:
  send: GET /v1/var/{key}
  levels: { stale: "GET /v1/var/{key}?stale" }
  value: Items.value
write: 'PUT /v1/var/{key} {"Items": {"value": "{value}"}}'
cas:
  send: 'PUT /v1/var/{key}?cas={read.ModifyIndex} {"Items": {"value": "{value}"}}'
  conflict: 409
delete: DELETE /v1/var/{key}
local-read: GET /v1/var/{key}?stale

status:
  send: GET /v1/agent/self
  leads: { field: stats.raft.state, is: Leader }
  term: stats.raft.term
  applied: stats.raft.applied_index
snapshot: GET /v1/operator/snapshot?stale

levels:
  default: { reads: stale }       # the leader answers without asking a majority, and may have been replaced
  stale: { reads: stale }         # any member answers
