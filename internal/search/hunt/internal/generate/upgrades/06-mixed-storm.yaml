# One or two members have the new build, and the cluster stays like that through a storm.
version: 1
hunt: { presets: [quick-elections, frequent-snapshots] }
target: { nodes: 3 }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 15/s
  clients: 15
  duration: 16s
  timeout: 1s
  keys: { live: 10, ops-per-key: 8, val-size: 0 }
faults:
  at:
    - { t: 1s, do: upgrade, target: n1 | majority, for: 100ms }
  storm:
    t: 2.5s
    of: [partition, delay, hold-connection, reset, pause, kill, power-loss, move-leader, defrag, compact]
