# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Split votes end, because election timeouts are random. Five members with short timeouts always find a leader.
target: { nodes: 5, heartbeat-interval: 20ms, election-timeout: 100ms }
load: { workload: register, rate: 200/s, clients: 4n..4000, duration: 24s, warmup: 1s }
faults:
  at:
    - { t: 2s, do: kill, target: leader, for: 2s }
    - { t: 6s, do: kill, target: leader, for: 2s }
    - { t: 10s, do: kill, target: leader, for: 2s }
    - { t: 14s, do: kill, target: leader, for: 2s }
    - { t: 18s, do: kill, target: leader, for: 2s }
claims:
  - leader_gap.max < 30 elections
  - checks.leader-terms
