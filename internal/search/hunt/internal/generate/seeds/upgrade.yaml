# Members are upgraded to the next minor version. The load only has ordinary requests, because the other release has bugs of its own.
version: 1
hunt: { needs: [upgrade, newer-release] }
target: { nodes: 1 | 3 | 3 | 3 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 20/s }
faults:
  at:
    - { t: 1s, do: upgrade, target: all, for: 500ms }
    - { t: 2.5s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
