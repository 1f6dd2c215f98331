# Leadership is transferred to a member that is behind, and then to one that is cut off. Neither may lose a write, or keep the cluster from
# serving, and a transfer must work again afterwards.
version: 1
hunt: { needs: [partition, move-leader], presets: [quick-elections], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 8/s, clients: 15, timeout: 2s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 500ms, do: partition, target: n3, shape: isolate, for: 1s, storm: true }
    - { t: 1.5s, do: move-leader, target: n3, for: 300ms, storm: true }
    - { t: 2.5s, do: partition, target: n2, shape: isolate, for: 1.5s, storm: true }
    - { t: 2.6s, do: move-leader, target: n2, for: 300ms, storm: true }
    - { t: 4.5s, do: checkpoint, for: 100ms, storm: true }
