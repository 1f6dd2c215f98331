# A majority of the members is removed, one after the other. The cluster grows again after an operator's mistakes, and members restart.
version: 1
hunt: { needs: [remove], elastic: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
faults:
  at:
    - { t: 1s, do: remove, target: majority, shape: fumbled, for: 2s }
    - { t: 3s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
