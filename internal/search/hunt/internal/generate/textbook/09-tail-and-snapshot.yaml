# A leader collects a long uncommitted tail while it is cut off. The others take a snapshot that ends before that tail does. The old leader
# must discard its tail, and catch up without further writes.
version: 1
hunt: { needs: [partition], presets: [quick-elections, frequent-snapshots], elastic: true, repeat: 2 }
target: { nodes: 3 }
load: { workload: register, mix: { read: 20, write: 70, cas: 10 }, rate: 8/s, clients: 15, timeout: 1s, keys: { live: 20, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: partition, target: leader, shape: isolate, for: 3.5s, storm: true }
    - { t: 1.01s, do: burst, target: leader, shape: "120", for: 300ms, storm: true }
    - { t: 4.5s, do: checkpoint, for: 100ms, storm: true }
