# Members keep as few old files as they can. Requests end, the members remove what they no longer need, and then they lose power.
# What has taken the place of those files must be saved by then, without the help of a later write.
# A plain power loss would bring all removed files back.
version: 1
hunt: { weight: 1, needs: [simulation, few-old-files] }
target: { nodes: 1 | 3 | 3 | 3 | 3 | 3 }
load:
  workload: register
  mix: { write: 90, read: 10 }
  timeout: 2s
  keys: { val-size: 17KiB }
  rate: 20/s
  stages: [{ for: 1.2s, rate: 20/s }, { rate: 0 }, { for: 31s, rate: 0 }, { rate: 20/s }]
faults:
  at:
    - { t: 31.2s, do: power-loss, shape: torn, target: all, for: 100ms }
