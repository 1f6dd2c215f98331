# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Large values fill a store with a quota of 3 MB. Whenever it refuses writes, it is compacted and defragmented, and the alarm is cleared.
target:
  nodes: 3
  args: { quota-backend-bytes: "3000000" }
load:
  workload: register
  mix: { read: 30, write: 60, cas: 10 }
  rate: 200/s
  clients: 8n..4000
  duration: 40s
  warmup: 1s
  keys: { val-size: 4KB }
faults:
  at:
    - { t: 1s, do: quota, shape: reached, for: 2s }
    - { t: 20s, do: quota, shape: reached, for: 2s }
