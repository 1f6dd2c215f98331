# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  The default: reads, writes, and compare-and-swaps of registers, while members are killed, paused, and partitioned.
  It takes less than a minute.
target: { nodes: 3, snapshot-count: 1000 }
load:
  workload: register
  rate: 300/s
  clients: 8n..4000
  duration: 36s
  warmup: 1s
  keys: { live: 10, ops-per-key: 400 }
faults:
  random: [kill, pause, partition]
  interval: 4s
  calm: 12s
