version: 1
name: hunt
seed: 543074782
target:
  nodes: 1
  variables: {mvcc.maxWatchersPerSync: 32, mvcc.restoreChunkKeys: 100, mvcc.watchBatchMaxRevs: 200, wal.SegmentSizeBytes: 102400}
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 20
  vary: true
  file-system: posix
load:
  workload: [election, append]
  mix: {append: 50, observe: 10, outlast: 10, read: 50, resign: 70, revoke: 120}
  mixes:
    - {t: 2.77s, mix: {observe: 10}}
    - {t: 4.23s, mix: {outlast: 10, resign: 70, revoke: 120}}
  rate: 197/s
  clients: 8
  duration: 6.07s
  warmup: 0s
  timeout: 1s
  ttl: 2s
  txn-ops: 16
faults:
  at:
    - {t: 1.09s, do: date, target: n1, shape: behind, for: 60ms, provoke: true}
    - {t: 1.24s, do: date, target: n1, shape: behind, for: 220ms, provoke: true}
    - {t: 2.18s, do: date, target: all, shape: behind, for: 350ms, provoke: true}
    - {t: 3.48s, do: date, target: leader, shape: ahead, for: 2.09s, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  power-cuts: true
hunt:
  reached:
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/client/v3 (*Client).Ctx (*Cmp).Clone (*Cmp).GetCompare (*Cmp).ensureCompare (*Op).applyOpts (*WatchResponse).Err (*WatchResponse).IsProgressNotify (*kv).Do (*kv).Get (*kv).Txn (*lessor).KeepAlive (*lessor).deadlineLoop (*lessor).keepAliveCtxCloser (*lessor).recvKeepAliveLoop (*lessor).resetRecv (*lessor).sendKeepAliveLoop (*txn).Commit (*txn).Else (*txn).If (*txn).Then (*valCtx).Done (*watchGRPCStream).addSubstream (*watchGRPCStream).closeSubstream (*watchGRPCStream).dispatchEvent (*watchGRPCStream).joinSubstreams (*watchGRPCStream).newWatchClient (*watchGRPCStream).nextResume (*watchGRPCStream).openWatchClient (*watchGRPCStream).recordBufWait (*watchGRPCStream).run (*watchGRPCStream).serveSubstream (*watchGRPCStream).serveWatchClient (*watchGRPCStream).startBufWait (*watchGRPCStream).unicastResponse (*watchGRPCStream).waitCancelSubstreams (*watchRequest).toPB (*watcher).Watch (*watcher).closeStream (*watcher).newWatcherGRPCStream Compare ContextError CreateRevision IsOptsWithFromKey IsOptsWithPrefix NewOp Op.IsSortOptionValid Op.isWrite Op.toRangeRequest Op.toRequestOp OpDelete OpGet OpPut OpWatch WithFirstCreate WithLastCreate WithLease WithLimit WithMaxCreateRev WithPrefix WithRev WithSort cloneCompare ensureWatchHeader getPrefix mustInt64 streamKeyFromCtx withMax withTop
    - go.etcd.io/etcd/client/v3/concurrency (*Election).Campaign (*Election).Header (*Election).Key (*Election).Leader (*Election).Observe (*Election).Proclaim (*Election).Resign (*Election).Rev (*Election).observe (*Session).Client (*Session).Lease (*Session).Orphan NewElection NewSession ResumeElection WithContext WithLease waitDelete waitDeletes
    - go.etcd.io/etcd/pkg/v3/traceutil (*Field).format (*Trace).LogWithStepThreshold (*Trace).logInfo writeFields
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).LeaseRevoke (*EtcdServer).LinearizableReadNotify (*EtcdServer).getPeerHashKVs (*corruptionChecker).PeriodicCheck hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3client (*watchWrapper).Watch
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3election (*electionServer).Campaign (*electionServer).Leader (*electionServer).Observe (*electionServer).Proclaim (*electionServer).Resign (*electionServer).session
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseRevoke (*LeaseServer).leaseKeepAlive logExpensiveRequestStats
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).LeaseRevoke (*authApplierV3).LeaseRevoke
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*Lease).Keys (*Lease).forever (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Detach (*lessor).Revoke LeaseQueue.Swap
    - go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter (*chanStream).Context (*chanStream).RecvMsg (*chanStream).SendMsg (*kvs2kvc).Range (*kvs2kvc).Txn (*ls2lc).LeaseKeepAlive (*ls2lcClientStream).Recv (*ls2lcServerStream).Recv (*ws2wc).Watch (*ws2wcClientStream).Recv (*ws2wcClientStream).Send (*ws2wcServerStream).Recv (*ws2wcServerStream).Send newPipeStream
    - go.etcd.io/etcd/server/v3/storage/mvcc (*txnReadWrite).Changes (*watchStream).Cancel NewReadOnlyTxnWrite watcherSet.union watcherSetByKey.add watcherSetByKey.delete
    - go.etcd.io/etcd/server/v3/storage/schema UnsafeDeleteLease
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).cut (*WAL).seq (*filePipeline).Open
