# Clients write until the store reaches a small quota, and members restart around the cleanup. From then on, writes are so rare
# that the store doesn't fill up again.
version: 1
hunt: { needs: [simulation, quota, small-quota] }
target: { nodes: 1 | 3 | 3 | 3 }
load:
  workload: register
  mix: { write: 90, read: 10 }
  mixes: [{ t: 3s, mix: { write: 5, read: 95 } }]
  rate: 40/s
  timeout: 1s
  keys: { live: 3, val-size: 16KiB }
faults:
  at:
    - { t: 500ms, do: quota, shape: reached, for: 3s }
    - { t: 3s | 3.5s | 4s | 5s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
