# A member falls so far behind that it needs a snapshot, and another fault strikes while it gets one. After a partition, the snapshot
# is often on its way before the second fault waits for it, so the member may be killed instead.
version: 1
hunt: { weight: 1.5, fall-behind: true, elastic: true, requests: given | drawn }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 80/s, timeout: 100ms }
faults:
  at:
    - { t: 500ms, do: partition | kill, target: n2, for: 3s }
    - { t: 3.5s, do: any, target: n2, on: catch-up, for: 500ms | 1s | 2s }
