# The leader is cut off while its clients go on, and so is its successor. An old leader must not answer reads or acknowledge writes, a new
# one must wait until it knows what is committed, and the entries that a deposed leader has kept must go.
version: 1
hunt: { needs: [partition], presets: [quick-elections], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 2/s, clients: 15, duration: 7s, timeout: 4s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: delay, target: all, shape: 0s..40ms, for: 6s, storm: true }
    - { t: 1.5s, do: partition, target: leader, shape: isolate, for: 1.5s, storm: true }
    - { t: 2s, do: partition, target: leader, shape: isolate, on: new-leader, for: 1s, storm: true }
    - { t: 4s, do: partition, target: leader, shape: isolate, for: 1s, storm: true }
    - { t: 4.5s, do: partition, target: leader, shape: isolate, on: new-leader, for: 1s, storm: true }
