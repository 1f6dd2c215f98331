# Leaders come and go as fast as they can be elected, while links, connections, processes, and disks fail by themselves. The load is
# light, because the storm's own clients keep the evidence.
version: 1
hunt: { presets: [quick-elections], elastic: true, requests: given | given | given | drawn }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 5 }
load:
  workload: register
  mix: { read: 30, write: 50, cas: 20 }
  rate: 2/s | 2/s | 8/s
  clients: 15
  duration: 40s
  timeout: 1s | 2s | 4s
  keys: { live: 3 | 20, val-size: 0 }
faults:
  storm:
    t: 500ms
    of: [partition, delay, hold-connection, reset, pause, kill, power-loss, disk, move-leader, defrag, compact]
