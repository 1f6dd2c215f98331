# No reply reaches a client, so writes take effect and are retried again and again. Meanwhile, the leader changes twice. Each new one must
# recognize the retries of writes that an earlier one has committed.
version: 1
hunt: { needs: [exactly-once, clients], presets: [quick-elections], elastic: true, weight: 2 }
target: { nodes: 3 | 3 | 3 | 5 }
load: { workload: list-append, rate: 30/s, clients: 15, timeout: 500ms | 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: clients, target: all, shape: replies, for: 6s }
    - { t: 1.5s, do: kill | pause | partition, target: leader, for: 2.5s }
    - { t: 5s, do: kill | move-leader, target: leader, for: 1s }
