# Faults strike while the members join a new cluster. A restart of all of them then shows what they have saved about that.
version: 1
hunt: { needs: [target-file], elastic: true }
target: { nodes: 3 | 3 | 5 }
faults:
  at:
    - { t: 10ms | 50ms | 150ms | 300ms, do: kill | kill | pause, target: one | n1, on: "change:forming", for: 50ms | 200ms }
    - { t: 500ms | 700ms, do: kill | pause, target: one, on: "change:forming", for: 50ms | 1s }
    - { t: 2s, do: kill, target: all | leader, for: 200ms }
