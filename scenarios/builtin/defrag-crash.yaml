# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Registers with large values, while members are killed as they rewrite their database files. Acknowledged writes must
  be there once, and on all members.
target: { nodes: 3, snapshot-count: 1000, heartbeat-interval: 50ms, election-timeout: 500ms, assertions: true }
load:
  workload: register
  rate: 600/s
  clients: 8n
  duration: 26s
  warmup: 1s
  keys: { live: 20, ops-per-key: 400, val-size: 4KiB }
faults:
  random: [kill-defrag]
  interval: 2500ms
  hold: 200ms..500ms
  gap: 2s
  last-write: 1400KiB
checks: [linearizable, durable, revisions, leader-terms, crashes, activity, raft, hashes, availability]
