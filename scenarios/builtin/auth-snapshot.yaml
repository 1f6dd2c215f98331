# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Users and permissions that change while a member is cut off, until it needs a snapshot. After that, the member must know the new
  permissions. Other clients write at the same time, so that the snapshot is needed soon.
target: { nodes: 3, snapshot-count: 500, unsafe-no-fsync: true }
load:
  workload: [auth, puts]
  rate: 1000/s
  clients: 8n
  duration: 36s
  warmup: 1s
faults:
  at:
    - { t: 2s, do: partition, target: n3, shape: isolate, for: 24s, provoke: true }
