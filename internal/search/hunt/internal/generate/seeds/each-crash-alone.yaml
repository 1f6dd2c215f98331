# A member crashes before each kind of file operation. It is alone, so it can't get back from others what it has lost.
version: 1
hunt: { weight: 0.5, needs: [simulation, power-loss], presets: [frequent-snapshots, small-segments, quickest-elections], requests: given | added | added }
target: { nodes: 1 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 40/s, clients: 4, timeout: 500ms, keys: { val-size: 1KiB | 2KiB } }
faults:
  at:
    - { t: 1s, do: power-loss, shape: each-call, target: n1, for: 20s | 24s | 28s }
