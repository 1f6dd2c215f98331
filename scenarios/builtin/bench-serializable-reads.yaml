# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Serializable reads at a steady rate. Each member answers from its own state.
target: { nodes: 3, direct: true }
load:
  workload: serializable-reads
  rate: 2000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  keys: { key-size: 8, val-size: 256, key-space: 10000 }
