# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Members are removed from the cluster while clients ask for their status, and are added again. A member that is asked
  just after its removal crashes (etcd issue 21966).
target: { nodes: 3 }
load:
  workload: api
  mix: { put: 5, maintain: 95 }
  rate: 200/s
  clients: 8n..4000
  timeout: 1s
  duration: 60s
  warmup: 1s
faults:
  random: [remove]
  interval: 10s
  hold: 1s
  gap: 2s
