# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Leases are kept alive while the disk of the leader stalls for longer than they last. The next leader renews them, and the
  old one must not end them. Needs Linux with FUSE.
target: { nodes: 3, heartbeat-interval: 50ms, election-timeout: 500ms }
load:
  workload: lease
  clients: 40n
  duration: 20s
  warmup: 1s
  ttl: 4s
faults:
  at:
    - { t: 6s, do: disk, shape: stall, target: leader, for: 8s, provoke: true }
