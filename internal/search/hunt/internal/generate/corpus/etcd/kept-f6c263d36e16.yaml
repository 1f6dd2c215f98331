version: 1
name: hunt
seed: 41045310
target:
  nodes: 1
  heartbeat-interval: 30ms
  election-timeout: 300ms
  snapshot-count: 5
  file-system: ext4
load:
  workload: [watch-many, kubernetes]
  mix: {compact: 2, create: 10, delete: 9, event: 40, get: 15, list: 15, put: 90, update: 40}
  rate: 87/s
  clients: 8
  duration: 1.3s
  warmup: 0s
  timeout: 2s
  ttl: 2s
  hold: 200ms
  txn-ops: 16
faults:
  at:
    - {t: 0s, do: disk, target: n1, shape: one-error, on: 'call:only:*-*.snap+1', for: 300ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/pkg/v3/adt (*intervalNode).min (*intervalNode).successor (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/pkg/v3/schedule job.Name
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*cancellableContext).Cancel (*cancellableContext).Err newCancellableContext serverStreamWithCtx.Context
    - go.etcd.io/etcd/server/v3/storage/mvcc (*watchStream).Cancel watcherSet.union watcherSetByKey.add watcherSetByKey.delete
