# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  The load of register-chaos without faults, for comparison.
target: { nodes: 3 }
load:
  workload: register
  rate: 600/s
  clients: 8n..4000
  duration: 20s
  warmup: 2s
  keys: { live: 10, ops-per-key: 400 }
