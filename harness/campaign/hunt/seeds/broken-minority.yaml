# One member is down for the whole load, while other faults strike.
version: 1
hunt: { needs: [kill], elastic: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
faults:
  at:
    - { t: 100ms, do: kill, target: n1, for: 14s }
    - { t: 3s, do: any, for: 500ms | 1s | 2s }
    - { t: 7s, do: any, for: 500ms | 1s | 2s }
    - { t: 11s, do: any, for: 500ms | 1s | 2s }
