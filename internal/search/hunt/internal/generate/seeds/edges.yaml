# Every method of the API gets requests with fields at their edges, and then members restart. The store's whole state is listed in between.
version: 1
hunt: { weight: 3, needs: [edges], presets: [occasional-snapshots, quick-elections] }
target: { nodes: 1 | 1 | 1 | 3, front: none, args: { bcrypt-cost: 4 } }
load: { workload: edges, mix: { call: 70, list: 20, read: 10 }, rate: 150/s, clients: 3, timeout: 2s, duration: 7s, give-up: 0 | 0 | 0 | 0.3 }
faults:
  at:
    - { t: 3s | 5s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
