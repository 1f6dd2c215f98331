version: 1
name: hunt
seed: 783068973
target:
  nodes: 1
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 5
  vary: true
  assertions: true
  file-system: ext4
load:
  workload: [append, watch, lock]
  mix: {append: 200, compact: 8, delete-range: 3, outlast: 10, read: 200, release: 100, txn: 20}
  rate: 72/s
  stages:
    - {for: 690ms, rate: 72/s}
    - {for: 0s, rate: 0}
  clients: 12
  duration: 1.18s
  warmup: 0s
  timeout: 1s
  keys:
    live: 3
    val-size: 300
  ttl: 2s
faults:
  at:
    - {t: 0s, do: disk, target: n1, shape: one-error, on: 'call:only:*-*.snap+0', for: 50ms, provoke: true}
    - {t: 50ms, do: power-loss, target: all, for: 90ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/client/pkg/v3/fileutil PurgeFileWithDoneNotify
    - go.etcd.io/etcd/client/pkg/v3/verify verifier
    - go.etcd.io/etcd/client/v3 (*Client).Ctx (*Cmp).Clone (*Cmp).GetCompare (*Cmp).ensureCompare (*Op).applyOpts (*WatchResponse).Err (*WatchResponse).IsProgressNotify (*kv).Delete (*kv).Do (*kv).Get (*kv).Txn (*lessor).KeepAlive (*lessor).deadlineLoop (*lessor).keepAliveCtxCloser (*lessor).recvKeepAlive (*lessor).recvKeepAliveLoop (*lessor).resetRecv (*lessor).sendKeepAliveLoop (*txn).Commit (*txn).Else (*txn).If (*txn).Then (*valCtx).Done (*watchGRPCStream).addSubstream (*watchGRPCStream).closeSubstream (*watchGRPCStream).dispatchEvent (*watchGRPCStream).joinSubstreams (*watchGRPCStream).newWatchClient (*watchGRPCStream).nextResume (*watchGRPCStream).openWatchClient (*watchGRPCStream).recordBufWait (*watchGRPCStream).run (*watchGRPCStream).serveSubstream (*watchGRPCStream).serveWatchClient (*watchGRPCStream).startBufWait (*watchGRPCStream).unicastResponse (*watchGRPCStream).waitCancelSubstreams (*watchRequest).toPB (*watcher).Watch (*watcher).closeStream (*watcher).newWatcherGRPCStream Compare ContextError CreateRevision IsOptsWithFromKey IsOptsWithPrefix NewOp Op.IsSortOptionValid Op.isWrite Op.toRangeRequest Op.toRequestOp OpDelete OpGet OpPut OpWatch WithFirstCreate WithLastCreate WithLease WithLimit WithMaxCreateRev WithPrefix WithRev WithSort cloneCompare ensureWatchHeader getPrefix mustInt64 streamKeyFromCtx withMax withTop
    - go.etcd.io/etcd/client/v3/concurrency (*Mutex).Lock (*Mutex).Unlock (*Mutex).tryAcquire (*Session).Client (*Session).Lease (*Session).Orphan NewMutex NewSession WithContext WithLease waitDelete waitDeletes
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/pkg/v3/schedule job.Name
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).ApplyWaitCommit (*EtcdServer).CorruptionChecker (*EtcdServer).LeaseRenew (*EtcdServer).checkLeaseRenew (*EtcdServer).ensureLeadership (*EtcdServer).getPeerHashKVs (*EtcdServer).isActive (*EtcdServer).waitAppliedIndex (*corruptionChecker).InitialCheck (*raftNode).getLatestTickTs hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3client (*watchWrapper).Watch
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3lock (*lockServer).Lock
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*LeaseServer).LeaseKeepAlive (*LeaseServer).leaseKeepAlive filterNoDelete filterNoPut logExpensiveRequestStats
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*Lease).expired (*lessor).Renew
    - go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter (*chanStream).Context (*chanStream).RecvMsg (*chanStream).SendMsg (*kvs2kvc).DeleteRange (*kvs2kvc).Range (*kvs2kvc).Txn (*ls2lc).LeaseKeepAlive (*ls2lcClientStream).Recv (*ls2lcClientStream).Send (*ls2lcServerStream).Recv (*ls2lcServerStream).Send (*ws2wc).Watch (*ws2wcClientStream).Recv (*ws2wcClientStream).Send (*ws2wcServerStream).Recv (*ws2wcServerStream).Send newPipeStream
    - go.etcd.io/etcd/server/v3/storage/backend insideApply unsafeVerifyTxConsistency
    - go.etcd.io/etcd/server/v3/storage/mvcc (*txnReadWrite).Changes (*watchStream).Cancel NewReadOnlyTxnWrite watcherSet.union watcherSetByKey.add watcherSetByKey.delete
