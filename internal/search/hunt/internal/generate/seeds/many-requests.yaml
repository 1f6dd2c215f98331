# A single member gets every operation of one workload, many times over. Most wrong answers need a rare combination of requests
# rather than a cluster, and a single member answers several times as many in the same CPU time.
version: 1
hunt: { weight: 0.25, presets: [occasional-snapshots], requests: all-kinds }
target: { nodes: 1 }
load: { rate: 320/s, clients: 12, timeout: 1s }
faults:
  at:
    - { t: 3s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
