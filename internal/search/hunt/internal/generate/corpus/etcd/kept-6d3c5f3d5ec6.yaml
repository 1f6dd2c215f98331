version: 1
name: hunt
seed: 588860205
target:
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 10000
  vary: true
  file-system: posix
load:
  workload: [api, wr]
  mix: {delete: 32, inspect: 12, keep: 10, lease: 40, maintain: 10, probe: 10, range: 120, read: 200, txn: 20, txn-replace: 10, write: 50}
  mixes:
    - {t: 2.23s, mix: {probe: 40}}
    - {t: 5.66s, mix: {delete: 32, inspect: 12, keep: 10, lease: 160, maintain: 40, probe: 10, range: 120, read: 800, txn: 80, txn-replace: 40, write: 50}}
  rate: 73/s
  clients: 12
  duration: 9.39s
  warmup: 0s
  timeout: 1s
  ttl: 2s
  hold: 700ms
faults:
  at:
    - {t: 1.12s, do: remove, target: follower, shape: voter, for: 5.58s, provoke: true}
    - {t: 2.68s, do: delay, target: leader, shape: 50ms, for: 520ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket).dereference (*DB).Close (*DB).Path (*DB).close (*Tx).Cursor (*Tx).WriteTo (*node).dereference funlock getDiscardLogger
    - go.etcd.io/bbolt/internal/common (*Meta).DecTxid Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/api/v3/etcdserverpb (*loggableValueCompare).String (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp newLoggableValueCompare
    - go.etcd.io/etcd/client/pkg/v3/transport IsClosedConnError
    - go.etcd.io/etcd/client/pkg/v3/types IDSlice.Less IDSlice.Swap
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).Union
    - go.etcd.io/etcd/pkg/v3/contention (*TimeoutDetector).Observe
    - go.etcd.io/etcd/pkg/v3/httputil GetHostname GracefulClose
    - go.etcd.io/etcd/pkg/v3/ioutil (*exactReadCloser).Close (*exactReadCloser).Read (*limitedBufferReader).Read NewExactReadCloser NewLimitedBufferReader
    - go.etcd.io/etcd/pkg/v3/netutil resolveTCPAddrDefault resolveTCPAddrs resolveURL
    - go.etcd.io/etcd/pkg/v3/osutil Exit
    - go.etcd.io/etcd/pkg/v3/schedule (*fifo).Stop
    - go.etcd.io/etcd/server/v3/auth (*authStore).Close (*authStore).Recover (*authStore).WithRoot (*authStore).setRevision
    - go.etcd.io/etcd/server/v3/config (*ServerConfig).VerifyJoinExisting
    - go.etcd.io/etcd/server/v3/embed (*accessController).ServeHTTP addCORSHeader
    - go.etcd.io/etcd/server/v3/etcdserver (*AccessController).IsHostWhitelisted (*AccessController).OriginAllowed (*EtcdServer).AddMember (*EtcdServer).Alarm (*EtcdServer).ApplyWaitCommit (*EtcdServer).Cleanup (*EtcdServer).Defragment (*EtcdServer).DowngradeInfo (*EtcdServer).IsIDRemoved (*EtcdServer).LeaseLeases (*EtcdServer).LeaseRenew (*EtcdServer).LeaseTimeToLive (*EtcdServer).MemberList (*EtcdServer).Process (*EtcdServer).RangeStream (*EtcdServer).RemoveMember (*EtcdServer).ReportSnapshot (*EtcdServer).ReportUnreachable (*EtcdServer).checkLeaseLeases (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).configure (*EtcdServer).createMergedSnapshotMessage (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*EtcdServer).leaseTimeToLive (*EtcdServer).mayAddMember (*EtcdServer).mayRemoveMember (*EtcdServer).newHeader (*EtcdServer).parseProposeCtxErr (*EtcdServer).rangeStream (*EtcdServer).revokeExpiredLeases (*EtcdServer).sendMergedSnap (*EtcdServer).stopWithDelay (*EtcdServer).waitAppliedIndex (*EtcdServer).waitLeader (*downgradeEnabledHandler).ServeHTTP (*raftNode).getLatestTickTs (*raftNode).onStop (*raftNode).stop (*zapRaftLogger).Debugf GetClusterFromRemotePeers allowedVersionRange bootstrapExistingClusterNoWAL getDowngradeEnabled getDowngradeEnabledFromRemotePeers getVersion isCompatibleWithCluster isCompatibleWithVers isConnectedSince isConnectedToQuorumAfterAddingNewMemberSince newSnapshotReaderCloser numConnectedSince quorum verifySnapshotIndex
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*CheckRegistry).runHealthChecks (*peerMembersHandler).ServeHTTP checkAPI checkAlarms checkLeader filterCheckList getQuerySet getSerializableFlag listToStringSet recordMetrics
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*Member).IsStarted (*RaftCluster).IsIDRemoved (*RaftCluster).IsReadyToAddVotingMember (*RaftCluster).IsReadyToRemoveVotingMember (*RaftCluster).RemoveMember (*RaftCluster).VotingMembers MembersByID.Less MembersByID.Swap NewClusterFromMembers RemovedMemberStoreKey ValidateClusterAndAssignIDs mustAddToRemovedMembersInStore
    - go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp (*Transport).ActivePeers (*Transport).ActiveSince (*Transport).AddPeer (*Transport).AddRemote (*Transport).Get (*Transport).RemoveAllPeers (*Transport).RemovePeer (*Transport).SendSnapshot (*Transport).Stop (*Transport).removePeer (*closeNotifier).Close (*closeNotifier).closeNotify (*messageDecoder).decode (*messageDecoder).decodeLimit (*messageEncoder).encode (*msgAppV2Decoder).decode (*msgAppV2Encoder).encode (*peer).activeSince (*peer).attachOutgoingConn (*peer).pick (*peer).send (*peer).sendSnap (*peer).stop (*peerStatus).activate (*peerStatus).activeSince (*peerStatus).deactivate (*pipeline).handle (*pipeline).post (*pipeline).start (*pipeline).stop (*pipelineHandler).ServeHTTP (*snapshotHandler).ServeHTTP (*snapshotSender).post (*snapshotSender).send (*snapshotSender).stop (*streamHandler).ServeHTTP (*streamReader).close (*streamReader).decodeLoop (*streamReader).dial (*streamReader).run (*streamReader).start (*streamReader).stop (*streamWriter).attach (*streamWriter).close (*streamWriter).closeUnlocked (*streamWriter).run (*streamWriter).stop (*streamWriter).writec (*urlPicker).pick (*urlPicker).unreachable addPeerToProber addRemoteFromRequest checkClusterCompatibilityFromHeader checkPostResponse checkStreamSupport checkVersionCompatibility compareMajorMinorVersion createPostRequest createSnapBody isLinkHeartbeatMessage isMsgApp isMsgSnap minClusterVersion monitorProbingStatus newCloseNotifier newMsgAppV2Decoder newMsgAppV2Encoder newPeerStatus newSnapshotSender newURLPicker reportCriticalError serverVersion setPeerURLsHeader startPeer startRemote startStreamWriter streamType.String streamType.endpoint waitSchedule
    - go.etcd.io/etcd/server/v3/etcdserver/api/snap (*Message).CloseNotify (*Message).CloseWithError (*Snapshotter).DBFilePath (*Snapshotter).SaveDBFrom (*Snapshotter).dbFilePath NewMessage fsyncSnapDir
    - go.etcd.io/etcd/server/v3/etcdserver/api/v2stats (*FollowerStats).Fail (*FollowerStats).Succ (*LeaderStats).Follower (*ServerStats).RecvAppendReq (*ServerStats).SendAppendReq (*statsQueue).Insert
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*ClusterServer).MemberAdd (*ClusterServer).MemberList (*ClusterServer).MemberRemove (*ClusterServer).header (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseLeases (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive (*authMaintenanceServer).Alarm (*authMaintenanceServer).Defragment (*authMaintenanceServer).Snapshot (*headerFillingRangeStream).Send (*healthNotifier).defragFinished (*healthNotifier).defragStarted (*kvServer).RangeStream (*maintenanceServer).Alarm (*maintenanceServer).Defragment (*maintenanceServer).Snapshot checkRangeStreamRequest logExpensiveRequestStats membersToProtoMembers
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).Alarm (*uberApplier).Alarm
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest pruneKVs
    - go.etcd.io/etcd/server/v3/etcdserver/version (*Monitor).CancelDowngradeIfNeeded
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).Remaining (*Lease).expired (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Leases (*lessor).Recover (*lessor).Renew (*lessor).Stop (*lessor).unsafeLeases leasesByExpiry.Len
    - go.etcd.io/etcd/server/v3/lease/leasehttp (*leaseHandler).ServeHTTP RenewHTTP TimeToLiveHTTP readResponse
    - go.etcd.io/etcd/server/v3/storage (*storage).Close (*storage).Sync OpenSnapshotBackend
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Close (*backend).Defrag (*backend).Snapshot (*backend).defrag (*batchTxBuffered).CommitAndStop (*snapshot).Close defragdb
    - go.etcd.io/etcd/server/v3/storage/mvcc (*store).Close (*store).Restore (*storeTxnCommon).FirstRev (*treeIndex).CountRevisions (*txnReadWrite).Changes (*watchableStore).Close (*watchableStore).Restore NewReadOnlyTxnWrite
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).ReadTx (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeReadAuthEnabled (*authReadTx).UnsafeReadAuthRevision (*membershipBackend).MustDeleteMemberFromBackend ReadStorageVersion
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Close (*WAL).Sync (*filePipeline).Close
    - go.etcd.io/raft/v3 (*node).ProposeConfChange (*node).ReportSnapshot (*node).ReportUnreachable (*node).Step (*node).Stop (*raft).appliedSnap (*raft).committedEntryInCurrentTerm (*raft).handleAppendEntries (*raft).handleHeartbeat (*raft).handleSnapshot (*raft).maybeSendAppend (*raft).maybeSendSnapshot (*raft).restore (*raft).sendAppend (*raft).sendHeartbeat (*raftLog).String (*raftLog).entries (*raftLog).findConflict (*raftLog).findConflictByTerm (*raftLog).isUpToDate (*raftLog).maybeAppend (*raftLog).nextUnstableSnapshot (*raftLog).restore (*raftLog).snapshot (*raftLog).stableSnapTo (*raftLog).zeroTermOnOutOfBounds (*readOnly).AckedIndex (*readOnly).addRequest (*readOnly).maybeAdvance (*readOnly).recvAck (*unstable).restore (*unstable).stableSnapTo IsLocalMsg confChangeToMsg extend logSliceFromMsgApp pbEntryID sendMsgReadIndexResponse stepFollower traceChangeConfEvent
    - go.etcd.io/raft/v3/confchange Changer.remove
    - go.etcd.io/raft/v3/raftpb (*ConfChange).AsV1 MarshalConfChange
    - go.etcd.io/raft/v3/tracker (*Inflights).Add (*Inflights).Full (*Inflights).grow (*Progress).BecomeProbe (*Progress).BecomeSnapshot (*Progress).CanBumpCommit (*Progress).IsPaused (*Progress).MaybeDecrTo (*Progress).SentCommit (*Progress).SentEntries
