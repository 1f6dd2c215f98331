# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  YCSB's workload F: reads, and updates that read the record first.
target: { nodes: 3, direct: true }
load:
  workload: records
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  mix: { read: 50, read-modify-write: 50 }
  keys: { val-size: 1000, key-space: 1000, distribution: zipf }
