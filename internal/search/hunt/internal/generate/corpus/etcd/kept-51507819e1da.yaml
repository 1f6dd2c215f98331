version: 1
name: hunt
seed: 453881516
target:
  nodes: 1
  heartbeat-interval: 800ms
  election-timeout: 4s
  snapshot-count: 5
  vary: true
  file-system: xfs
load:
  workload: [watch]
  mix: {compact: 2, delete: 60, delete-range: 3, put: 240, txn: 80}
  rate: 20/s
  stages:
    - {for: 11.47s, rate: 20/s}
    - {for: 0s, rate: 0}
    - {for: 1m7.08s, rate: 0}
    - {for: 0s, rate: 20/s}
  clients: 4
  duration: 1m29.98s
  warmup: 0s
  timeout: 2s
  keys:
    live: 8
  ttl: 2s
  hold: 700ms
faults:
  at:
    - {t: 1m17.24s, do: kill, target: leader, for: 300ms, provoke: true}
  overtime: 6m
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket)._forEachPageNode (*Bucket).forEachPageNode (*node).childIndex (*node).free (*node).minKeys (*node).nextSibling (*node).numChildren (*node).removeChild
    - go.etcd.io/bbolt/internal/common Mergepgids Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).Compact (*EtcdServer).CorruptionChecker (*EtcdServer).LinearizableReadNotify (*EtcdServer).getPeerHashKVs (*corruptionChecker).InitialCheck (*corruptionChecker).PeriodicCheck hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout maybeDefragBackend
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*kvServer).Compact filterNoDelete filterNoPut
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).Compaction
    - go.etcd.io/etcd/server/v3/etcdserver/version (*Monitor).CancelDowngradeIfNeeded
    - go.etcd.io/etcd/server/v3/lease (*lessor).SetCheckpointer
    - go.etcd.io/etcd/server/v3/storage (*passthroughQuota).Available
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Store (*keyIndex).compact (*keyIndex).restoreTombstone (*store).Compact (*store).checkPrevCompactionCompleted (*store).compact (*store).compactBarrier (*store).scheduleCompaction (*store).updateCompactRev (*treeIndex).Compact SetScheduledCompact UnsafeSetFinishedCompact UnsafeSetScheduledCompact watcherSetByKey.add watcherSetByKey.delete
