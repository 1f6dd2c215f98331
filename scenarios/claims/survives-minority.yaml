# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  An acknowledged write survives the loss of any minority of the members, even with the leader.
target: { nodes: 5, snapshot-count: 500 }
load: { workload: register, rate: 300/s, clients: 4n..4000, duration: 26s, warmup: 1s }
faults:
  at:
    - { t: 3s, do: kill, target: minority, for: 4s }
    - { t: 10s, do: kill, target: leader, for: 4s }
    - { t: 18s, do: kill, target: minority, for: 4s }
claims:
  - checks.durable
  - checks
