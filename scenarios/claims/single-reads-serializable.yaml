# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A single member serves more than 2,000 serializable reads per second.
target: { nodes: 1, direct: true }
load:
  workload: serializable-reads
  rate: 2200/s
  arrival: constant
  clients: 32..4000
  conns: 4
  duration: 20s
  warmup: 3s
  keys: { key-size: 8, val-size: 256, key-space: 1000 }
claims:
  - read.sustained{quiet} >= 2000/s
