# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Reads and writes continue while a minority of the members is down.
target: { nodes: 3 }
load: { workload: register, rate: 400/s, clients: 6n..4000, duration: 20s, warmup: 1s }
faults:
  at:
    - { t: 4s, do: kill, target: follower, for: 5s }
    - { t: 12s, do: kill, target: follower, for: 5s }
claims:
  - unavailable.max < 1s
  - checks
