version: 1
scenarios: [register-chaos, kv-chaos, append-chaos, watch-chaos, lease-chaos, lock-etcd-set, mixed-chaos]
axes:
  target.nodes: [3, 5]
seeds: 2
include:
  - { scenario: serializable-stale }
  - { scenario: single-node }
  - { scenario: power-chaos } # the matrix is UNKNOWN where members can't have disks of their own
  - { scenario: disk-chaos }
budget: 45m
