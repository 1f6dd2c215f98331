version: 1
name: hunt
seed: 638478475
target:
  nodes: 1
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 40ms
  election-timeout: 200ms
  snapshot-count: 20
  vary: true
  file-system: ext4
load:
  workload: [register, set]
  mix: {add: 30, add-element: 40, read: 10, read-elements: 20, write: 90}
  rate: 40/s
  clients: 8
  duration: 25.52s
  warmup: 0s
  timeout: 500ms
  keys:
    live: 3
    val-size: 1KiB
  ttl: 2s
faults:
  at:
    - {t: 1.32s, do: power-loss, target: n1, shape: each-call, for: 21.37s, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket).dereference (*DB).Close (*DB).Path (*DB).close (*Tx).Cursor (*node).childIndex (*node).dereference (*node).free (*node).minKeys (*node).nextSibling (*node).numChildren (*node).prevSibling (*node).removeChild funlock getDiscardLogger nodes.Swap
    - go.etcd.io/bbolt/internal/common Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).Compact (*EtcdServer).CorruptionChecker (*EtcdServer).Defragment (*EtcdServer).getPeerHashKVs (*EtcdServer).parseProposeCtxErr (*corruptionChecker).CompactHashCheck (*corruptionChecker).InitialCheck (*corruptionChecker).uncheckedRevisions hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*authMaintenanceServer).Defragment (*healthNotifier).defragFinished (*healthNotifier).defragStarted (*maintenanceServer).Defragment
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).Compaction
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Defrag (*backend).defrag defragdb
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Hashes (*hashStorage).Store (*keyIndex).compact (*store).Compact (*store).checkPrevCompactionCompleted (*store).compact (*store).scheduleCompaction (*store).updateCompactRev (*treeIndex).Compact SetScheduledCompact UnsafeSetFinishedCompact UnsafeSetScheduledCompact
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Close (*WAL).cut (*WAL).seq (*decoder).isTornEntry (*filePipeline).Close (*filePipeline).Open Repair openLast
    - go.etcd.io/raft/v3 (*raftLog).scan
