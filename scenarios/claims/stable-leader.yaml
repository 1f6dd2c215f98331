# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Without faults, the leader does not change, with the default heartbeat of 100 ms and election timeout of 1,000 ms.
target: { nodes: 3, heartbeat-interval: 100ms, election-timeout: 1s }
load: { workload: register, rate: 300/s, clients: 6n..4000, duration: 30s, warmup: 1s }
claims:
  - leader_changes == 0
  - checks
