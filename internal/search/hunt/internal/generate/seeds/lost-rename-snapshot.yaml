# A member gets a snapshot, goes on writing, and then loses power on a file system that promises no more than POSIX does.
version: 1
hunt: { needs: [posix, partition, power-loss], fall-behind: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5, file-system: posix }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 80/s, timeout: 100ms, keys: { val-size: 1KiB } }
faults:
  at:
    - { t: 500ms, do: partition, target: n2, for: 2s }
    - { t: 3.7s, do: power-loss, target: all, shape: lost-rename, for: 100ms }
