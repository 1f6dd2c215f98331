version: 1
name: hunt
seed: 931229711
target:
  nodes: 1
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 50ms
  election-timeout: 500ms
  snapshot-count: 20
  vary: true
  assertions: true
  file-system: xfs
load:
  workload: [auth, lock-etcd-set]
  mix: {change: 4, delete: 24, divide: 10, fenced: 100, get: 20, lease: 24, list: 20, put: 25, range: 15, serializable: 24, txn: 16}
  mixes:
    - {t: 540ms, mix: {divide: 10}}
    - {t: 990ms, mix: {change: 4, delete: 24, divide: 10, fenced: 100, get: 80, lease: 96, list: 20, put: 25, range: 15, serializable: 24, txn: 16}}
  rate: 87/s
  clients: 8
  duration: 1.27s
  warmup: 0s
  timeout: 2s
  ttl: 2s
  hold: 200ms
  txn-ops: 16
faults:
  at:
    - {t: 0s, do: disk, target: n1, shape: one-error, on: 'call:only:*-*.snap+1', for: 270ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/api/v3/v3rpc/rpctypes EtcdError.Error
    - go.etcd.io/etcd/api/v3/version LessThan
    - go.etcd.io/etcd/client/pkg/v3/verify verifier
    - go.etcd.io/etcd/client/v3 (*Client).Ctx (*Cmp).Clone (*Cmp).GetCompare (*Cmp).ensureCompare (*Op).applyOpts (*WatchResponse).Err (*WatchResponse).IsProgressNotify (*kv).Delete (*kv).Do (*kv).Get (*kv).Txn (*lessor).KeepAlive (*lessor).deadlineLoop (*lessor).keepAliveCtxCloser (*lessor).recvKeepAliveLoop (*lessor).resetRecv (*lessor).sendKeepAliveLoop (*txn).Commit (*txn).Else (*txn).If (*txn).Then (*valCtx).Done (*watchGRPCStream).addSubstream (*watchGRPCStream).closeSubstream (*watchGRPCStream).dispatchEvent (*watchGRPCStream).joinSubstreams (*watchGRPCStream).newWatchClient (*watchGRPCStream).nextResume (*watchGRPCStream).openWatchClient (*watchGRPCStream).recordBufWait (*watchGRPCStream).run (*watchGRPCStream).serveSubstream (*watchGRPCStream).serveWatchClient (*watchGRPCStream).unicastResponse (*watchGRPCStream).waitCancelSubstreams (*watchRequest).toPB (*watcher).Watch (*watcher).closeStream (*watcher).newWatcherGRPCStream Compare ContextError CreateRevision IsOptsWithFromKey IsOptsWithPrefix NewOp Op.IsSortOptionValid Op.isWrite Op.toRangeRequest Op.toRequestOp OpDelete OpGet OpPut OpWatch WithFirstCreate WithLastCreate WithLease WithLimit WithMaxCreateRev WithPrefix WithRev WithSort cloneCompare ensureWatchHeader getPrefix mustInt64 streamKeyFromCtx withMax withTop
    - go.etcd.io/etcd/client/v3/concurrency (*Mutex).Header (*Mutex).Key (*Mutex).Lock (*Mutex).Unlock (*Mutex).tryAcquire (*Session).Client (*Session).Lease (*Session).Orphan NewMutex NewSession WithContext WithLease waitDelete waitDeletes
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).Contains (*intervalTree).Union (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight BytesAffineComparable.Compare NewBytesAffineInterval NewBytesAffinePoint
    - go.etcd.io/etcd/pkg/v3/schedule job.Name
    - go.etcd.io/etcd/server/v3/auth (*authStore).AuthEnable (*authStore).Authenticate (*authStore).BcryptCost (*authStore).CheckPassword (*authStore).GenTokenPrefix (*authStore).RoleAdd (*authStore).RoleGrantPermission (*authStore).RoleList (*authStore).UserAdd (*authStore).UserGet (*authStore).UserGrantRole (*authStore).UserList (*authStore).authInfoFromToken (*authStore).isRangeOpPermitted (*authStore).selectPassword (*authStore).setRevision (*simpleTokenTTLKeeper).addSimpleToken (*simpleTokenTTLKeeper).resetSimpleToken (*simpleTokenTTLKeeper).run (*tokenSimple).assign (*tokenSimple).assignSimpleTokenToUser (*tokenSimple).enable (*tokenSimple).genTokenPrefix (*tokenSimple).info (*tokenSimple).isValidSimpleToken checkKeyInterval checkKeyPoint getMergedPerms hasRootRole isOpenEnded isValidPermissionRange permSlice.Len permSlice.Less permSlice.Swap redactToken
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).AuthEnable (*EtcdServer).Authenticate (*EtcdServer).RoleAdd (*EtcdServer).RoleGrantPermission (*EtcdServer).RoleList (*EtcdServer).UserAdd (*EtcdServer).UserGet (*EtcdServer).UserGrantRole (*EtcdServer).UserList (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*raftNode).getLatestTickTs
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3client (*watchWrapper).Watch
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3lock (*lockServer).Lock (*lockServer).Unlock
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*AuthServer).AuthEnable (*AuthServer).Authenticate (*AuthServer).RoleAdd (*AuthServer).RoleGrantPermission (*AuthServer).RoleList (*AuthServer).UserAdd (*AuthServer).UserGet (*AuthServer).UserGrantRole (*AuthServer).UserList (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseRevoke (*LeaseServer).leaseKeepAlive logExpensiveRequestStats
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).AuthEnable (*applierV3backend).Authenticate (*applierV3backend).LeaseCheckpoint (*applierV3backend).RoleAdd (*applierV3backend).RoleGrantPermission (*applierV3backend).RoleList (*applierV3backend).UserAdd (*applierV3backend).UserGet (*applierV3backend).UserGrantRole (*applierV3backend).UserList (*authApplierV3).UserGet
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less WarnOfFailedRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*LeaseQueue).Pop (*lessor).Checkpoint (*lessor).SetCheckpointer (*lessor).shouldPersistCheckpoints greaterOrEqual
    - go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter (*chanStream).Context (*chanStream).RecvMsg (*chanStream).SendMsg (*kvs2kvc).DeleteRange (*kvs2kvc).Range (*kvs2kvc).Txn (*ls2lc).LeaseKeepAlive (*ls2lcClientStream).Recv (*ls2lcServerStream).Recv (*ws2wc).Watch (*ws2wcClientStream).Recv (*ws2wcClientStream).Send (*ws2wcServerStream).Recv (*ws2wcServerStream).Send newPipeStream
    - go.etcd.io/etcd/server/v3/storage/backend insideApply unsafeVerifyTxConsistency
    - go.etcd.io/etcd/server/v3/storage/mvcc (*watchStream).Cancel watcherSetByKey.add watcherSetByKey.delete
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).GetAllRoles (*authBackend).GetAllUsers (*authBackend).GetUser (*authBackend).ReadTx (*authBatchTx).UnsafeGetAllRoles (*authBatchTx).UnsafeGetRole (*authBatchTx).UnsafeGetUser (*authBatchTx).UnsafePutRole (*authBatchTx).UnsafePutUser (*authBatchTx).UnsafeSaveAuthEnabled (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeGetUser (*authReadTx).UnsafeReadAuthRevision unsafeGetAllRoles unsafeGetRole unsafeGetUser
