version: 1
name: hunt
seed: 36709699
target:
  nodes: 1
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 100
  vary: true
  file-system: posix
load:
  workload: [api]
  mix: {compact: 10, delete: 30, inspect: 10, keep: 10, lease: 10, operate: 30, probe: 10, put: 10, range: 30, txn: 30, txn-past: 10}
  rate: 320/s
  stages:
    - {for: 1.51s, rate: 320/s}
    - {for: 0s, rate: 0}
    - {for: 1.73s, rate: 0}
    - {for: 0s, rate: 320/s}
  clients: 12
  duration: 5.22s
  warmup: 0s
  timeout: 1s
  keys:
    live: 40
  ttl: 2s
  hold: 200ms
faults:
  at:
    - {t: 3.02s, do: kill, target: leader, for: 220ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket)._forEachPageNode (*Bucket).forEachPageNode (*DB).View (*Tx).Cursor (*node).childIndex (*node).free (*node).minKeys (*node).nextSibling (*node).numChildren (*node).removeChild
    - go.etcd.io/etcd/api/v3/etcdserverpb (*loggableValueCompare).String (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp newLoggableValueCompare
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).Union
    - go.etcd.io/etcd/pkg/v3/debugutil PProfHandlers
    - go.etcd.io/etcd/pkg/v3/httputil GetHostname
    - go.etcd.io/etcd/server/v3/auth (*authStore).WithRoot
    - go.etcd.io/etcd/server/v3/embed (*accessController).ServeHTTP (*serveCtx).registerPprof (*serveCtx).registerTrace (*serveCtx).registerUserHandler addCORSHeader
    - go.etcd.io/etcd/server/v3/etcdserver (*AccessController).IsHostWhitelisted (*AccessController).OriginAllowed (*EtcdServer).Alarm (*EtcdServer).ApplyWaitCommit (*EtcdServer).Compact (*EtcdServer).LeaseLeases (*EtcdServer).LeaseRenew (*EtcdServer).LeaseTimeToLive (*EtcdServer).MemberList (*EtcdServer).RangeStream (*EtcdServer).UpdateMember (*EtcdServer).checkLeaseLeases (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).configure (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*EtcdServer).leaseTimeToLive (*EtcdServer).newHeader (*EtcdServer).parseProposeCtxErr (*EtcdServer).rangeStream (*EtcdServer).revokeExpiredLeases (*EtcdServer).waitAppliedIndex (*raftNode).getLatestTickTs adjustChunkLimit isConnectedToQuorumSince numConnectedSince quorum
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*CheckRegistry).runHealthChecks checkAPI checkAlarms checkLeader filterCheckList getQuerySet getSerializableFlag listToStringSet recordMetrics
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*RaftCluster).UpdateRaftAttributes
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*ClusterServer).MemberList (*ClusterServer).MemberUpdate (*ClusterServer).header (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseLeases (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive (*authMaintenanceServer).Alarm (*authMaintenanceServer).Hash (*headerFillingRangeStream).Send (*kvServer).Compact (*kvServer).RangeStream (*maintenanceServer).Alarm (*maintenanceServer).Hash checkRangeStreamRequest logGenericRequestStats membersToProtoMembers
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).Alarm (*applierV3backend).Compaction (*uberApplier).Alarm
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less (*kvSortByKey).Less (*kvSortByMod).Less (*kvSortByValue).Less (*kvSortByVersion).Less Count IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).Remaining (*Lease).expired (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Leases (*lessor).Renew (*lessor).unsafeLeases leasesByExpiry.Len leasesByExpiry.Less leasesByExpiry.Swap
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Hash
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Hash (*hashStorage).Store (*keyIndex).compact (*keyIndex).restoreTombstone (*store).Compact (*store).checkPrevCompactionCompleted (*store).compact (*store).compactBarrier (*store).hash (*store).scheduleCompaction (*store).updateCompactRev (*storeTxnCommon).FirstRev (*treeIndex).Compact (*treeIndex).CountRevisions (*txnReadWrite).Changes NewReadOnlyTxnWrite SetScheduledCompact UnsafeSetFinishedCompact UnsafeSetScheduledCompact
    - go.etcd.io/etcd/server/v3/storage/schema DefaultIgnores
    - go.etcd.io/raft/v3 (*node).ProposeConfChange (*node).Step DescribeConfChange IsLocalMsg confChangeToMsg traceChangeConfEvent
    - go.etcd.io/raft/v3/raftpb (*ConfChange).AsV1 MarshalConfChange
