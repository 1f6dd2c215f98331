# A fault strikes between two steps of a change of the members. A restart shows what was saved at that step.
version: 1
hunt: { weight: 4, needs: [remove] }
target: { nodes: 3 }
faults:
  at:
    - { t: 1s, do: remove, target: n2, shape: learner | learner | voter, for: 1s }
    - t: 1s
      do: kill | power-loss | any
      target: n1 | n3
      on: change:removing | change:removed | change:adding | change:added | change:started | change:completed
      for: 300ms | 1s | 2s
