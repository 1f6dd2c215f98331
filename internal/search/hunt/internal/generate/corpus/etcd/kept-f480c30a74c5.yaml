version: 1
name: hunt
seed: 553819955
target:
  nodes: 1
  heartbeat-interval: 50ms
  election-timeout: 500ms
  snapshot-count: 100
  vary: true
  auth-token: jwt
  file-system: ext4
load:
  workload: [auth]
  mix: {change: 10, delete: 10, divide: 10, get: 10, lease: 30, list: 10, put: 10, range: 10, serializable: 30, txn: 10}
  rate: 320/s
  clients: 12
  duration: 6.72s
  warmup: 0s
  timeout: 1s
  ttl: 2s
  hold: 200ms
faults:
  at:
    - {t: 3.78s, do: kill, target: one, for: 220ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).Contains (*intervalTree).Union (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight BytesAffineComparable.Compare NewBytesAffineInterval NewBytesAffinePoint
    - go.etcd.io/etcd/server/v3/auth (*authStore).AuthEnable (*authStore).Authenticate (*authStore).BcryptCost (*authStore).CheckPassword (*authStore).GenTokenPrefix (*authStore).HasRole (*authStore).RoleAdd (*authStore).RoleDelete (*authStore).RoleGet (*authStore).RoleGrantPermission (*authStore).RoleList (*authStore).RoleRevokePermission (*authStore).UserAdd (*authStore).UserChangePassword (*authStore).UserDelete (*authStore).UserGet (*authStore).UserGrantRole (*authStore).UserList (*authStore).UserRevokeRole (*authStore).authInfoFromToken (*authStore).isRangeOpPermitted (*authStore).selectPassword (*authStore).setRevision (*jwtOptions).Key (*jwtOptions).Parse (*jwtOptions).ParseWithDefaults (*jwtOptions).edKey (*tokenJWT).assign (*tokenJWT).enable (*tokenJWT).genTokenPrefix (*tokenJWT).info (*tokenJWT).invalidateUser checkKeyInterval checkKeyPoint getMergedPerms hasRootRole isOpenEnded isValidPermissionRange newTokenProviderJWT permSlice.Len permSlice.Less permSlice.Swap
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).ApplyWaitCommit (*EtcdServer).AuthDisable (*EtcdServer).AuthEnable (*EtcdServer).AuthStatus (*EtcdServer).Authenticate (*EtcdServer).LeaseTimeToLive (*EtcdServer).PromoteMember (*EtcdServer).RemoveMember (*EtcdServer).RoleAdd (*EtcdServer).RoleDelete (*EtcdServer).RoleGet (*EtcdServer).RoleGrantPermission (*EtcdServer).RoleList (*EtcdServer).RoleRevokePermission (*EtcdServer).UpdateMember (*EtcdServer).UserAdd (*EtcdServer).UserChangePassword (*EtcdServer).UserDelete (*EtcdServer).UserGet (*EtcdServer).UserGrantRole (*EtcdServer).UserList (*EtcdServer).UserRevokeRole (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).leaseTimeToLive (*EtcdServer).promoteMember (*EtcdServer).waitAppliedIndex maybeDefragBackend
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*AuthServer).AuthDisable (*AuthServer).AuthEnable (*AuthServer).AuthStatus (*AuthServer).Authenticate (*AuthServer).RoleAdd (*AuthServer).RoleDelete (*AuthServer).RoleGet (*AuthServer).RoleGrantPermission (*AuthServer).RoleList (*AuthServer).RoleRevokePermission (*AuthServer).UserAdd (*AuthServer).UserChangePassword (*AuthServer).UserDelete (*AuthServer).UserGet (*AuthServer).UserGrantRole (*AuthServer).UserList (*AuthServer).UserRevokeRole (*ClusterServer).MemberPromote (*ClusterServer).MemberRemove (*ClusterServer).MemberUpdate (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).AuthEnable (*applierV3backend).AuthStatus (*applierV3backend).Authenticate (*applierV3backend).RoleAdd (*applierV3backend).RoleDelete (*applierV3backend).RoleGet (*applierV3backend).RoleGrantPermission (*applierV3backend).RoleList (*applierV3backend).RoleRevokePermission (*applierV3backend).UserAdd (*applierV3backend).UserChangePassword (*applierV3backend).UserDelete (*applierV3backend).UserGet (*applierV3backend).UserGrantRole (*applierV3backend).UserList (*applierV3backend).UserRevokeRole (*authApplierV3).RoleGet (*authApplierV3).UserGet
    - go.etcd.io/etcd/server/v3/etcdserver/txn WarnOfFailedRequest
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).Remaining (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).SetCheckpointer
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).GetAllRoles (*authBackend).GetAllUsers (*authBackend).GetRole (*authBackend).GetUser (*authBackend).ReadTx (*authBatchTx).UnsafeDeleteRole (*authBatchTx).UnsafeDeleteUser (*authBatchTx).UnsafeGetAllRoles (*authBatchTx).UnsafeGetRole (*authBatchTx).UnsafeGetUser (*authBatchTx).UnsafePutRole (*authBatchTx).UnsafePutUser (*authBatchTx).UnsafeSaveAuthEnabled (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeGetRole (*authReadTx).UnsafeGetUser (*authReadTx).UnsafeReadAuthRevision unsafeGetAllRoles unsafeGetRole unsafeGetUser
