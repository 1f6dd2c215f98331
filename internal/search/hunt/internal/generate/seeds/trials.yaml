# One action at a time, after which the majority must make progress although some faults remain. The load is light, because the trials
# have their own clients and bursts.
version: 1
hunt: { presets: [quick-elections], elastic: true, fall-behind: true | false, requests: given }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 3 | 5 | 4 | 1, vary: true }
load:
  workload: register
  mix: { read: 30, write: 50, cas: 20 }
  rate: 2/s
  clients: 5
  duration: 12s
  timeout: 2s
  keys: { live: 3, val-size: 0 }
faults:
  storm:
    t: 500ms
    trials: true
    of: [remove, partition, delay, reset, pause, kill, power-loss, disk, move-leader]
