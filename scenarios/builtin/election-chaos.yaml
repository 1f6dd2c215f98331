# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Elections under faults, in which some leases end while their candidates wait. At each revision, there is at most one leader, and
  observers agree on it. Every etcd release so far fails this (issue 19597); with `--ttl 10s --mix resign=70,revoke=30`, no lease ends.
target: { nodes: 3, snapshot-count: 1000 }
load:
  workload: election
  rate: 0
  clients: 4n
  duration: 26s
  warmup: 1s
  ttl: 2s
  mix: { resign: 65, revoke: 30, outlast: 5 }
faults:
  random: [kill, pause, partition]
  interval: 4s
