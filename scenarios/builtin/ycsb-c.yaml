# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  YCSB's workload C: only reads, with a few hot keys.
target: { nodes: 3, direct: true }
load:
  workload: records
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  mix: { read: 100 }
  keys: { val-size: 1000, key-space: 1000, distribution: zipf }
