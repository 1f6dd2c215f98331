# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  YCSB's workload E: scans of up to 100 records, and inserts.
target: { nodes: 3, direct: true }
load:
  workload: records
  rate: 100/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  mix: { scan: 95, insert: 5 }
  keys: { val-size: 1000, key-space: 1000, distribution: zipf }
