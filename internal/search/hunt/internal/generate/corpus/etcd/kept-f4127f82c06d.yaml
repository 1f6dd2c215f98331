version: 1
name: hunt
seed: 380577240
target:
  nodes: 1
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 5
  vary: true
  file-system: ext4
load:
  workload: [discovery, lock-etcd-set, kv]
  mix: {cas: 6, compact: 4, count: 4, crash: 40, delete: 5, delete-range: 2, fenced: 400, get: 14, keys: 3, leave: 40, limit: 4, past: 6, prefix: 16, put: 20, put-lease: 5, range: 24, revoke: 2, serializable: 6, txn: 14}
  rate: 177/s
  clients: 12
  duration: 8.8s
  warmup: 0s
  timeout: 1s
  keys:
    live: 8
    val-size: 2KiB
  ttl: 2s
  hold: 700ms
faults:
  at:
    - {t: 1.04s, do: quota, for: 5.29s, provoke: true}
    - {t: 2.1s, do: stop, target: leader, for: 1.06s, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket).dereference (*DB).Close (*DB).Path (*DB).close (*Tx).Cursor (*node).childIndex (*node).dereference (*node).free (*node).minKeys (*node).numChildren (*node).prevSibling (*node).removeChild funlock getDiscardLogger nodes.Swap
    - go.etcd.io/bbolt/internal/common Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/api/v3/etcdserverpb (*loggableValueCompare).String (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp newLoggableValueCompare
    - go.etcd.io/etcd/client/v3 (*Client).Ctx (*Cmp).Clone (*Cmp).GetCompare (*Cmp).ensureCompare (*Op).applyOpts (*WatchResponse).Err (*WatchResponse).IsProgressNotify (*kv).Delete (*kv).Do (*kv).Get (*kv).Txn (*lessor).KeepAlive (*lessor).deadlineLoop (*lessor).keepAliveCtxCloser (*lessor).recvKeepAlive (*lessor).recvKeepAliveLoop (*lessor).resetRecv (*lessor).sendKeepAliveLoop (*txn).Commit (*txn).Else (*txn).If (*txn).Then (*valCtx).Done (*watchGRPCStream).addSubstream (*watchGRPCStream).closeSubstream (*watchGRPCStream).dispatchEvent (*watchGRPCStream).joinSubstreams (*watchGRPCStream).newWatchClient (*watchGRPCStream).nextResume (*watchGRPCStream).openWatchClient (*watchGRPCStream).recordBufWait (*watchGRPCStream).run (*watchGRPCStream).serveSubstream (*watchGRPCStream).serveWatchClient (*watchGRPCStream).startBufWait (*watchGRPCStream).unicastResponse (*watchGRPCStream).waitCancelSubstreams (*watchRequest).toPB (*watcher).Watch (*watcher).closeStream (*watcher).newWatcherGRPCStream Compare ContextError CreateRevision IsOptsWithFromKey IsOptsWithPrefix NewOp Op.IsSortOptionValid Op.isWrite Op.toRangeRequest Op.toRequestOp OpDelete OpGet OpPut OpWatch WithFirstCreate WithLastCreate WithLease WithLimit WithMaxCreateRev WithPrefix WithRev WithSort cloneCompare ensureWatchHeader getPrefix mustInt64 streamKeyFromCtx withMax withTop
    - go.etcd.io/etcd/client/v3/concurrency (*Mutex).Header (*Mutex).Key (*Mutex).Lock (*Mutex).Unlock (*Mutex).tryAcquire (*Session).Client (*Session).Lease (*Session).Orphan NewMutex NewSession WithContext WithLease waitDelete waitDeletes
    - go.etcd.io/etcd/pkg/v3/adt (*intervalNode).min (*intervalNode).successor (*intervalTree).Union (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/server/v3/auth (*authStore).WithRoot
    - go.etcd.io/etcd/server/v3/embed (*Etcd).Close (*Etcd).errHandler (*serveCtx).close stopServers
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).Alarm (*EtcdServer).ApplyWaitCommit (*EtcdServer).Defragment (*EtcdServer).DeleteRange (*EtcdServer).LeaseRenew (*EtcdServer).LeaseTimeToLive (*EtcdServer).LinearizableReadNotify (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).ensureLeadership (*EtcdServer).getPeerHashKVs (*EtcdServer).isActive (*EtcdServer).leaseTimeToLive (*EtcdServer).revokeExpiredLeases (*EtcdServer).waitAppliedIndex (*corruptionChecker).PeriodicCheck (*raftNode).getLatestTickTs hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3alarm (*AlarmStore).Activate (*AlarmStore).Deactivate (*AlarmStore).addToMap
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3client (*watchWrapper).Watch
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Revision).Pause (*Revision).Resume (*Revision).Run New newRevision
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3lock (*lockServer).Lock (*lockServer).Unlock
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive (*authMaintenanceServer).Alarm (*authMaintenanceServer).Defragment (*healthNotifier).defragFinished (*healthNotifier).defragStarted (*kvServer).Compact (*kvServer).DeleteRange (*maintenanceServer).Alarm (*maintenanceServer).Defragment logExpensiveRequestStats
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3Capped).LeaseGrant (*applierV3Capped).Put (*applierV3Capped).Txn (*applierV3backend).Alarm (*applierV3backend).DeleteRange (*authApplierV3).DeleteRange (*uberApplier).Alarm newApplierV3Capped
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less DeleteRange IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).expired (*Lease).forever (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Detach (*lessor).Renew (*lessor).SetCheckpointer
    - go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter (*chanStream).Context (*chanStream).RecvMsg (*chanStream).SendMsg (*kvs2kvc).DeleteRange (*kvs2kvc).Range (*kvs2kvc).Txn (*ls2lc).LeaseKeepAlive (*ls2lcClientStream).Recv (*ls2lcClientStream).Send (*ls2lcServerStream).Recv (*ls2lcServerStream).Send (*ws2wc).Watch (*ws2wcClientStream).Recv (*ws2wcClientStream).Send (*ws2wcServerStream).Recv (*ws2wcServerStream).Send newPipeStream
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Defrag (*backend).defrag defragdb
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Store (*store).compactBarrier (*treeIndex).CountRevisions (*txnReadWrite).Changes (*watchStream).Cancel NewReadOnlyTxnWrite UnsafeSetFinishedCompact watcherSet.union watcherSetByKey.add watcherSetByKey.delete
    - go.etcd.io/etcd/server/v3/storage/schema (*alarmBackend).MustDeleteAlarm (*alarmBackend).MustPutAlarm (*alarmBackend).mustUnsafeDeleteAlarm (*alarmBackend).mustUnsafePutAlarm
