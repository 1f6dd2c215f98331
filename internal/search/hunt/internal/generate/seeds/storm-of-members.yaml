# Members leave and join while others are killed, paused, and cut off, and some changes go to a leader that is cut off. The first fault
# strikes while the cluster forms. The load is heavy enough for snapshots.
version: 1
hunt: { needs: [remove, target-file], presets: [quick-elections], elastic: true, weight: 1 }
target: { nodes: 5 | 5 | 3 }
load:
  workload: list-append | list-append | register
  rate: 30/s | 100/s
  clients: 25
  duration: 22s
  timeout: 1s | 2s
  keys: { live: 3 | 8, val-size: 0 }
faults:
  at:
    - { t: 10ms | 100ms | 200ms | 400ms, do: kill | kill | pause, target: one, on: "change:forming", for: 50ms | 300ms }
  storm:
    t: 800ms
    of: [remove, partition, delay, hold-connection, reset, pause, kill, power-loss, disk, move-leader, defrag]
