# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  New leases with one key each at a steady rate, to measure how late they expire.
target: { nodes: 3, direct: true }
load:
  workload: lease-expiry
  rate: 200/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  ttl: 5s
