version: 1
name: hunt
seed: 836604907
target:
  nodes: 1
  args:
    max-snapshots: "1"
    max-wals: "1"
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 200ms
  election-timeout: 1s
  snapshot-count: 1
  file-system: xfs
load:
  mix: {read: 10, write: 90}
  rate: 20/s
  stages:
    - {for: 1.81s, rate: 20/s}
    - {for: 0s, rate: 0}
    - {for: 32.06s, rate: 0}
    - {for: 0s, rate: 20/s}
  clients: 4
  duration: 35.35s
  warmup: 0s
  timeout: 2s
  keys:
    live: 40
    val-size: 17KiB
  ttl: 2s
  hold: 200ms
  txn-ops: 16
faults:
  at:
    - {t: 32.81s, do: power-loss, target: all, shape: torn, for: 150ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/client/pkg/v3/fileutil PurgeFileWithDoneNotify
    - go.etcd.io/etcd/pkg/v3/traceutil (*Field).format (*Trace).LogWithStepThreshold (*Trace).logInfo writeFields
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Close (*WAL).cut (*WAL).seq (*filePipeline).Close (*filePipeline).Open Repair openLast
