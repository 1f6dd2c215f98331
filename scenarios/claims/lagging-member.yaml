# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A member that is behind is not elected, and no write is lost, even if the leader dies as soon as that member is
  back.
target: { nodes: 3 }
load: { workload: register, rate: 300/s, clients: 6n..4000, duration: 26s, warmup: 1s }
faults:
  at:
    - { t: 3s, do: partition, target: follower, shape: isolate, for: 5s }
    - { t: 8100ms, do: kill, target: leader, for: 4s }
    - { t: 15s, do: pause, target: follower, for: 4s }
    - { t: 19100ms, do: kill, target: leader, for: 4s }
claims:
  - checks.durable
  - checks.revisions
  - checks.raft
