# The leader is paused twice, and another fault strikes at some step of each election.
version: 1
hunt: { needs: [pause], elastic: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
faults:
  at:
    - { t: 1s, do: pause, target: leader, for: 3s }
    - { t: 1.02s, do: any, target: one, on: election, for: 500ms | 1s | 2s }
    - { t: 7s, do: pause, target: leader, for: 3s }
    - { t: 7.02s, do: any, target: one, on: election, for: 500ms | 1s | 2s }
