# A snapshot is restored into a new cluster, and a fault strikes soon afterwards.
version: 1
hunt: { needs: [restore] }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
faults:
  at:
    - { t: 1s | 2s, do: restore, target: all, for: 100ms }
    - { t: 2.2s | 3s, do: any, for: 500ms | 1s }
