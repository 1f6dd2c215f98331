# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Leases are kept alive while the leader is paused for longer than they last. The next leader renews them, and the old one must not end
  them when it resumes.
target: { nodes: 3 }
load:
  workload: discovery
  clients: 8n
  duration: 30s
  warmup: 1s
  timeout: 100ms
faults:
  at:
    - { t: 1s, do: pause, target: leader, for: 4s, provoke: true }
    - { t: 8s, do: pause, target: leader, for: 4s, provoke: true }
    - { t: 15s, do: pause, target: leader, for: 4s, provoke: true }
    - { t: 22s, do: pause, target: leader, for: 4s, provoke: true }
