# A member that also receives snapshots crashes before each kind of file operation.
version: 1
hunt: { weight: 1, needs: [simulation, power-loss], presets: [frequent-snapshots, small-segments, quickest-elections], requests: given | added | added }
target: { nodes: 3 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 40/s, clients: 4, timeout: 500ms, keys: { val-size: 1KiB | 2KiB } }
faults:
  at:
    - { t: 1s, do: power-loss, shape: each-call, target: n1, for: 10s | 13s }
