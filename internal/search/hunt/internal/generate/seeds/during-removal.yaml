# A fault strikes while the cluster shrinks or grows.
version: 1
hunt: { needs: [remove], elastic: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
faults:
  at:
    - { t: 1s, do: remove, target: follower | minority, shape: learner | voter, for: 4s }
    - { t: 1.1s | 2s | 3s | 4s | 4.9s, do: any, for: 500ms | 1s | 2s }
