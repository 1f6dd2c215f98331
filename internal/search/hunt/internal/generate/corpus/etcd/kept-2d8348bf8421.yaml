version: 1
name: hunt
seed: 134069836
target:
  nodes: 1
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 40ms
  election-timeout: 200ms
  snapshot-count: 20
  vary: true
  tls: true
  assertions: true
  file-system: posix
load:
  workload: [auth, kv, register]
  mix: {cas: 24, change: 4, compact: 1, count: 4, delete: 5, delete-range: 8, divide: 10, get: 56, lease: 6, list: 5, past: 24, put: 25, put-lease: 5, range: 24, read: 10, revoke: 8, txn: 14, write: 90}
  rate: 40/s
  clients: 12
  duration: 23.96s
  warmup: 0s
  timeout: 500ms
  keys:
    val-size: 1KiB
  ttl: 2s
  hold: 700ms
  txn-ops: 16
faults:
  at:
    - {t: 1.15s, do: disk, target: n1, shape: each-error, for: 20.8s, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket).dereference (*DB).Close (*DB).Path (*DB).close (*DefaultLogger).Errorf (*Tx).Cursor (*Tx).rollback (*node).dereference funlock getDiscardLogger header
    - go.etcd.io/bbolt/internal/common Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans (*shared).NoSyncReload (*shared).Reload (*shared).Rollback NewArrayFreelist
    - go.etcd.io/etcd/api/v3/etcdserverpb (*loggableValueCompare).String (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp newLoggableValueCompare
    - go.etcd.io/etcd/client/pkg/v3/tlsutil NewCert NewCertPool
    - go.etcd.io/etcd/client/pkg/v3/transport (*tlsListener).Accept (*tlsListener).Close (*tlsListener).acceptLoop NewTLSListener TLSInfo.ServerConfig TLSInfo.String TLSInfo.baseConfig checkCertSAN checkSAN newTLSListener
    - go.etcd.io/etcd/client/pkg/v3/verify verifier
    - go.etcd.io/etcd/client/v3/credentials NewTransportCredential
    - go.etcd.io/etcd/pkg/v3/adt (*intervalNode).updateMax (*intervalTree).Contains (*intervalTree).Union (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight BytesAffineComparable.Compare NewBytesAffineInterval NewBytesAffinePoint
    - go.etcd.io/etcd/pkg/v3/schedule job.Name
    - go.etcd.io/etcd/pkg/v3/traceutil (*Field).format (*Trace).LogWithStepThreshold (*Trace).logInfo writeFields
    - go.etcd.io/etcd/server/v3/auth (*authStore).AuthEnable (*authStore).AuthInfoFromTLS (*authStore).Authenticate (*authStore).BcryptCost (*authStore).CheckPassword (*authStore).GenTokenPrefix (*authStore).RoleAdd (*authStore).RoleGet (*authStore).RoleGrantPermission (*authStore).UserAdd (*authStore).UserDelete (*authStore).UserGet (*authStore).UserGrantRole (*authStore).UserList (*authStore).WithRoot (*authStore).authInfoFromToken (*authStore).isRangeOpPermitted (*authStore).selectPassword (*authStore).setRevision (*simpleTokenTTLKeeper).addSimpleToken (*simpleTokenTTLKeeper).deleteSimpleToken (*simpleTokenTTLKeeper).resetSimpleToken (*simpleTokenTTLKeeper).run (*tokenSimple).assign (*tokenSimple).assignSimpleTokenToUser (*tokenSimple).enable (*tokenSimple).genTokenPrefix (*tokenSimple).info (*tokenSimple).invalidateUser (*tokenSimple).isValidSimpleToken checkKeyInterval checkKeyPoint getMergedPerms hasRootRole isOpenEnded isValidPermissionRange permSlice.Len permSlice.Less permSlice.Swap redactToken
    - go.etcd.io/etcd/server/v3/embed (*Etcd).Close (*accessController).ServeHTTP (*serveCtx).close addCORSHeader grpcHandlerFunc
    - go.etcd.io/etcd/server/v3/etcdserver (*AccessController).OriginAllowed (*EtcdServer).AuthEnable (*EtcdServer).AuthStatus (*EtcdServer).Authenticate (*EtcdServer).Defragment (*EtcdServer).DeleteRange (*EtcdServer).LeaseRevoke (*EtcdServer).RoleAdd (*EtcdServer).RoleGet (*EtcdServer).RoleGrantPermission (*EtcdServer).RoleList (*EtcdServer).UserAdd (*EtcdServer).UserDelete (*EtcdServer).UserGet (*EtcdServer).UserGrantRole (*EtcdServer).UserList (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*EtcdServer).revokeExpiredLeases (*raftNode).getLatestTickTs (*zapRaftLogger).Warningf
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*AuthServer).AuthEnable (*AuthServer).AuthStatus (*AuthServer).Authenticate (*AuthServer).RoleAdd (*AuthServer).RoleGet (*AuthServer).RoleGrantPermission (*AuthServer).RoleList (*AuthServer).UserAdd (*AuthServer).UserDelete (*AuthServer).UserGet (*AuthServer).UserGrantRole (*AuthServer).UserList (*authMaintenanceServer).Defragment (*healthNotifier).defragFinished (*healthNotifier).defragStarted (*kvServer).DeleteRange (*maintenanceServer).Defragment
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).AuthEnable (*applierV3backend).AuthStatus (*applierV3backend).Authenticate (*applierV3backend).DeleteRange (*applierV3backend).LeaseRevoke (*applierV3backend).RoleAdd (*applierV3backend).RoleGet (*applierV3backend).RoleGrantPermission (*applierV3backend).UserAdd (*applierV3backend).UserDelete (*applierV3backend).UserGet (*applierV3backend).UserGrantRole (*applierV3backend).UserList (*authApplierV3).DeleteRange (*authApplierV3).LeaseRevoke (*authApplierV3).RoleGet (*authApplierV3).UserGet
    - go.etcd.io/etcd/server/v3/etcdserver/txn DeleteRange IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest
    - go.etcd.io/etcd/server/v3/lease (*Lease).Keys (*Lease).Remaining (*Lease).expired (*Lease).forever (*lessor).Revoke LeaseQueue.Swap
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Close (*backend).Defrag (*backend).defrag (*batchTxBuffered).CommitAndStop NewDefaultBackend defragdb insideApply unsafeVerifyTxConsistency
    - go.etcd.io/etcd/server/v3/storage/mvcc (*treeIndex).CountRevisions (*txnReadWrite).Changes NewReadOnlyTxnWrite watcherSet.union
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).GetAllUsers (*authBackend).GetRole (*authBackend).GetUser (*authBackend).ReadTx (*authBatchTx).UnsafeDeleteUser (*authBatchTx).UnsafeGetRole (*authBatchTx).UnsafeGetUser (*authBatchTx).UnsafePutRole (*authBatchTx).UnsafePutUser (*authBatchTx).UnsafeSaveAuthEnabled (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeGetRole (*authReadTx).UnsafeGetUser (*authReadTx).UnsafeReadAuthRevision UnsafeDeleteLease unsafeGetRole unsafeGetUser
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Close (*WAL).cut (*WAL).seq (*filePipeline).Close (*filePipeline).Open Verify
    - go.etcd.io/etcd/server/v3/verify MustVerifyIfEnabled Verify VerifyIfEnabled validateConsistentIndex validateWAL
    - go.etcd.io/raft/v3 (*raftLog).scan
