# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A negative control: serializable reads are checked as if they were linearizable, while leaders are paused and
  partitioned. A member that is behind answers with old values, and the check must notice.
expect: violation
target: { nodes: 3 }
load:
  workload: register
  rate: 600/s
  clients: 8n
  duration: 20s
  warmup: 1s
  consistency: s
  judge: linearizable
  mix: { read: 50, write: 40, cas: 10 }
  keys: { live: 3, ops-per-key: 400 }
faults:
  at:
    - { t: 2s, do: partition, shape: isolate, target: leader, for: 4s, provoke: true }
    - { t: 8s, do: pause, target: leader, for: 3s, provoke: true }
    - { t: 13s, do: partition, shape: isolate, target: follower, for: 4s, provoke: true }
