# No reply reaches a client, so writes take effect and are retried again and again. Meanwhile, one member catches up with the leader's
# snapshot, and another one restarts from its own. Both must still recognize the retries.
version: 1
hunt: { needs: [exactly-once, clients], presets: [quick-elections, frequent-snapshots], elastic: true, weight: 2 }
target: { nodes: 3 | 3 | 3 | 5 }
load: { workload: list-append, rate: 30/s, clients: 15, timeout: 500ms | 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: clients, target: all, shape: replies, for: 7s }
    - { t: 1.2s, do: kill | partition, target: follower, for: 2.5s }
    - { t: 4.5s, do: defrag, target: all, for: 100ms }
    - { t: 5s, do: kill, target: follower | leader | all, for: 300ms }
