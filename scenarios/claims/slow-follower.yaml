# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A slow connection to one follower does not slow down the others. Most requests take as long as without it.
target: { nodes: 3 }
load: { workload: register, rate: 300/s, clients: 8n..4000, duration: 20s, warmup: 1s }
faults:
  at:
    - { t: 5s, do: delay, target: follower, shape: 200ms, for: 12s }
claims:
  - write.p50{faulty} < 50ms
  - checks
