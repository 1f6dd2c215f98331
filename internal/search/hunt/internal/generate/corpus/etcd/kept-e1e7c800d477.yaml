version: 1
name: hunt
seed: 734863028
target:
  nodes: 1
  heartbeat-interval: 50ms
  election-timeout: 500ms
  snapshot-count: 10000
  vary: true
  auth-token: jwt
  file-system: posix
load:
  workload: [auth]
  mix: {change: 4, delete: 6, divide: 10, get: 80, lease: 6, list: 20, put: 25, range: 15, serializable: 6, txn: 16}
  mixes:
    - {t: 1.38s, mix: {delete: 1}}
    - {t: 3.2s, mix: {change: 4, delete: 6, divide: 10, get: 80, lease: 6, list: 20, put: 25, range: 15, serializable: 6, txn: 16}}
  rate: 82/s
  clients: 4
  duration: 5.23s
  warmup: 0s
  timeout: 2s
  keys:
    live: 3
  ttl: 2s
faults:
  at:
    - {t: 2.63s, do: kill, target: one, for: 240ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).Contains (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight BytesAffineComparable.Compare NewBytesAffineInterval NewBytesAffinePoint
    - go.etcd.io/etcd/server/v3/auth (*authStore).AuthEnable (*authStore).Authenticate (*authStore).BcryptCost (*authStore).CheckPassword (*authStore).GenTokenPrefix (*authStore).RoleAdd (*authStore).RoleDelete (*authStore).RoleGet (*authStore).RoleGrantPermission (*authStore).RoleList (*authStore).RoleRevokePermission (*authStore).UserAdd (*authStore).UserChangePassword (*authStore).UserGet (*authStore).UserGrantRole (*authStore).UserList (*authStore).authInfoFromToken (*authStore).isRangeOpPermitted (*authStore).selectPassword (*authStore).setRevision (*jwtOptions).Key (*jwtOptions).Parse (*jwtOptions).ParseWithDefaults (*jwtOptions).ecKey (*tokenJWT).assign (*tokenJWT).enable (*tokenJWT).genTokenPrefix (*tokenJWT).info (*tokenJWT).invalidateUser checkKeyInterval checkKeyPoint getMergedPerms hasRootRole isOpenEnded isValidPermissionRange newTokenProviderJWT permSlice.Len permSlice.Less permSlice.Swap
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).ApplyWaitCommit (*EtcdServer).AuthEnable (*EtcdServer).AuthStatus (*EtcdServer).Authenticate (*EtcdServer).DeleteRange (*EtcdServer).LeaseTimeToLive (*EtcdServer).PromoteMember (*EtcdServer).RoleAdd (*EtcdServer).RoleDelete (*EtcdServer).RoleGet (*EtcdServer).RoleGrantPermission (*EtcdServer).RoleList (*EtcdServer).RoleRevokePermission (*EtcdServer).UserAdd (*EtcdServer).UserChangePassword (*EtcdServer).UserGet (*EtcdServer).UserGrantRole (*EtcdServer).UserList (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).leaseTimeToLive (*EtcdServer).promoteMember (*EtcdServer).waitAppliedIndex (*corruptionChecker).CompactHashCheck (*corruptionChecker).uncheckedRevisions hasherAdapter.ReqTimeout
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*AuthServer).AuthEnable (*AuthServer).AuthStatus (*AuthServer).Authenticate (*AuthServer).RoleAdd (*AuthServer).RoleDelete (*AuthServer).RoleGet (*AuthServer).RoleGrantPermission (*AuthServer).RoleList (*AuthServer).RoleRevokePermission (*AuthServer).UserAdd (*AuthServer).UserChangePassword (*AuthServer).UserGet (*AuthServer).UserGrantRole (*AuthServer).UserList (*ClusterServer).MemberPromote (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*kvServer).DeleteRange
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).AuthEnable (*applierV3backend).AuthStatus (*applierV3backend).Authenticate (*applierV3backend).DeleteRange (*applierV3backend).RoleAdd (*applierV3backend).RoleDelete (*applierV3backend).RoleGet (*applierV3backend).RoleGrantPermission (*applierV3backend).RoleList (*applierV3backend).RoleRevokePermission (*applierV3backend).UserAdd (*applierV3backend).UserChangePassword (*applierV3backend).UserGet (*applierV3backend).UserGrantRole (*applierV3backend).UserList (*authApplierV3).DeleteRange (*authApplierV3).RoleGet (*authApplierV3).UserGet
    - go.etcd.io/etcd/server/v3/etcdserver/txn DeleteRange WarnOfFailedRequest
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).forever (*lessor).Detach
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Hashes watcherSet.union
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).GetAllRoles (*authBackend).GetAllUsers (*authBackend).GetRole (*authBackend).GetUser (*authBackend).ReadTx (*authBatchTx).UnsafeDeleteRole (*authBatchTx).UnsafeGetAllRoles (*authBatchTx).UnsafeGetRole (*authBatchTx).UnsafeGetUser (*authBatchTx).UnsafePutRole (*authBatchTx).UnsafePutUser (*authBatchTx).UnsafeSaveAuthEnabled (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeGetRole (*authReadTx).UnsafeGetUser (*authReadTx).UnsafeReadAuthRevision unsafeGetAllRoles unsafeGetRole unsafeGetUser
