# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  There is at most one leader per term, whichever members are killed, paused, or partitioned.
target: { nodes: 5, heartbeat-interval: 50ms, election-timeout: 500ms }
load: { workload: register, rate: 300/s, clients: 4n..4000, duration: 30s, warmup: 1s }
faults:
  random: [kill, pause, partition]
  interval: 4s
claims:
  - checks.leader-terms
  - checks.raft
