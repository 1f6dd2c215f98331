# Consul's key-value store. ../README.md describes it.
# In real time, it needs the program consul (version 1.7 or later).
version: 1
name: consul
doc: Consul's key-value store, whose reads have three levels of consistency
command: ["{here}/member.sh", agent, -server, "-bootstrap-expect={nodes}", "-node={id}", "-data-dir={data}", "-config-file=consul.hcl",
  -retry-interval=1s, -disable-host-node-id]
ports: [client, server, lan]
files:
  consul.hcl: |
    bind_addr = "{host}"
    client_addr = "{host}"
    ports { http = {port} server = {port.server} serf_lan = {port.lan} serf_wan = -1 dns = -1 grpc = -1 }
    retry_join = [{peers}]
    performance { raft_multiplier = 1 }
    raft_snapshot_threshold = {setting.snapshot-threshold}
    raft_snapshot_interval = "1s"
    raft_trailing_logs = {setting.trailing-logs}
    # Otherwise, a server that is down for a while is removed, and a majority is no longer what the checks expect.
    autopilot { cleanup_dead_servers = false }
    disable_update_check = true
peers: { each: '"{peer.address.lan}"', self: true }
settings:
  snapshot-threshold: [16384, 200, 20]
  trailing-logs: [10240, 50, 5]
election-timeout: 2s
recovery-timeout: 90s                # after a partition, gossip may need several rounds of 30 s to find the leader again
promises: [rolling-upgrades]
simulate: { server: github.com/hashicorp/consul }

api: http
read:
  send: GET /v1/kv/{key}?consistent
  levels: { default: "GET /v1/kv/{key}", stale: "GET /v1/kv/{key}?stale" }
  value: 0.Value
  encoding: base64
write: PUT /v1/kv/{key} {value}
cas: PUT /v1/kv/{key}?cas={read.0.ModifyIndex} {value}
delete: DELETE /v1/kv/{key}
local-read: GET /v1/kv/{key}?stale
not-leader: [No cluster leader, node is not the leader]

status:
  send: GET /v1/agent/self
  ok: 200
  leads: { field: Stats.raft.state, is: Leader }
  term: Stats.raft.term
  applied: Stats.raft.applied_index
snapshot: GET /v1/snapshot?stale    # the member itself takes it

# What Consul's documentation says of the modes of reads. --judge linearizable shows how much they differ.
levels:
  consistent: { reads: linearizable }
  default: { reads: stale }       # the leader answers without asking a majority, and may have been replaced
  stale: { reads: stale }         # any member answers
