# Members go on after a full disk has cut a write short, or a sync has failed, and later restart. Only then do they read what is really in
# their files. Values are large enough to reach into a new block.
version: 1
hunt: { weight: 2, needs: [disk] }
target: { nodes: 1 | 1 | 3 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 40/s, keys: { val-size: 1KiB | 5KiB | 9KiB } }
faults:
  at:
    - { t: 1s, do: disk, shape: full | one-error, target: all, for: 500ms }
    - { t: 3s, do: disk, shape: one-error, target: all, for: 100ms }
    - { t: 6s, do: kill | power-loss, target: all, for: 100ms }
