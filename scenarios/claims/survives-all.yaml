# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  An acknowledged write survives a crash of all members at the same time.
target: { nodes: 3, snapshot-count: 500 }
load: { workload: register, rate: 300/s, clients: 6n..4000, duration: 24s, warmup: 1s }
faults:
  at:
    - { t: 5s, do: kill, target: all, for: 2s }
    - { t: 14s, do: kill, target: all, for: 2s }
claims:
  - checks.durable
  - checks
