# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Locks under faults. Only one client at a time may hold a lock with a valid lease. Some leases end while their
  clients wait.
target: { nodes: 3, snapshot-count: 1000 }
load:
  workload: lock
  rate: 0
  clients: 4n
  duration: 26s
  warmup: 1s
  ttl: 2s
  hold: 700ms
  mix: { release: 90, outlast: 10 }
faults:
  random: [kill, pause, partition]
  interval: 4s
