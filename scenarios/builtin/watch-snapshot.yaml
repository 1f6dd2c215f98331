# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Watches on a member that is cut off until the others have removed the log entries that it misses, so that it gets a
  snapshot. The watches must still deliver every change once.
target: { nodes: 3, snapshot-count: 500, assertions: true }
load:
  workload: watch
  mix: { put: 70, delete: 15, txn: 15 }
  rate: 800/s
  clients: 16n
  duration: 32s
  warmup: 1s
faults:
  at:
    - { t: 2s, do: partition, target: follower, shape: isolate, for: 24s, provoke: true }
