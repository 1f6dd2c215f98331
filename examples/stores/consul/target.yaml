# Consul's key-value store. Needs the program consul (version 1.7 or later). Add --mix read=50,write=30
version: 1
name: consul
doc: Consul's key-value store, whose reads have three levels of consistency
command: [sh, "{here}/member.sh", "-bootstrap-expect={nodes}", "-node={id}", "-data-dir={data}", "-config-file=consul.hcl",
  "-retry-join={n1.address.lan}", -retry-interval=1s, -disable-host-node-id]
ports: [client, server, lan]
files:
  consul.hcl: |
    bind_addr = "{host}"
    client_addr = "{host}"
    ports { http = {port} server = {port.server} serf_lan = {port.lan} serf_wan = -1 dns = -1 grpc = -1 }
    performance { raft_multiplier = 1 }
    disable_update_check = true
leader: { http: /v1/agent/self, contains: '"leader":"true"' }
client: python3 {here}/client.py

# What Consul's documentation says of the modes of reads. --judge linearizable shows how much they differ.
levels:
  consistent: { reads: linearizable }
  default: { reads: stale }       # the leader answers without asking a majority, and may have been replaced
  stale: { reads: stale }         # any member answers
