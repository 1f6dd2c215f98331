version: 1
name: hunt
seed: 978486834
target:
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 50ms
  election-timeout: 500ms
  snapshot-count: 20
  vary: true
  file-system: ext4
load:
  workload: [discovery, append]
  mix: {append: 50, crash: 40, leave: 40, read: 200}
  rate: 62/s
  clients: 12
  duration: 3.51s
  warmup: 0s
  timeout: 1s
  hold: 200ms
  txn-ops: 16
faults:
  at:
    - {t: 590ms, do: remove, target: majority, shape: fumbled, for: 1.49s, provoke: true}
    - {t: 2.08s, do: kill, target: all, for: 140ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*DB).Close (*DB).close (*Tx).WriteTo funlock
    - go.etcd.io/bbolt/internal/common (*Meta).DecTxid Mergepgids Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/client/pkg/v3/transport IsClosedConnError
    - go.etcd.io/etcd/client/pkg/v3/types IDSlice.Less IDSlice.Swap
    - go.etcd.io/etcd/pkg/v3/adt (*intervalNode).min (*intervalNode).successor (*intervalNode).updateMax (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/pkg/v3/contention (*TimeoutDetector).Observe
    - go.etcd.io/etcd/pkg/v3/httputil GracefulClose
    - go.etcd.io/etcd/pkg/v3/ioutil (*exactReadCloser).Close (*exactReadCloser).Read (*limitedBufferReader).Read NewExactReadCloser NewLimitedBufferReader
    - go.etcd.io/etcd/pkg/v3/netutil resolveTCPAddrDefault resolveTCPAddrs resolveURL
    - go.etcd.io/etcd/pkg/v3/osutil Exit
    - go.etcd.io/etcd/pkg/v3/schedule (*fifo).Stop
    - go.etcd.io/etcd/pkg/v3/traceutil (*Field).format (*Trace).LogWithStepThreshold (*Trace).logInfo writeFields
    - go.etcd.io/etcd/server/v3/auth (*authStore).Close (*authStore).Recover (*authStore).WithRoot (*authStore).setRevision
    - go.etcd.io/etcd/server/v3/config (*ServerConfig).VerifyJoinExisting
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).AddMember (*EtcdServer).ApplyWaitCommit (*EtcdServer).Cleanup (*EtcdServer).DeleteRange (*EtcdServer).DowngradeInfo (*EtcdServer).IsIDRemoved (*EtcdServer).LeaseRenew (*EtcdServer).LeaseRevoke (*EtcdServer).LeaseTimeToLive (*EtcdServer).MemberList (*EtcdServer).Process (*EtcdServer).PromoteMember (*EtcdServer).RemoveMember (*EtcdServer).ReportSnapshot (*EtcdServer).ReportUnreachable (*EtcdServer).UpdateMember (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).configure (*EtcdServer).createMergedSnapshotMessage (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*EtcdServer).isLearnerReady (*EtcdServer).leaseTimeToLive (*EtcdServer).mayAddMember (*EtcdServer).mayPromoteMember (*EtcdServer).mayRemoveMember (*EtcdServer).parseProposeCtxErr (*EtcdServer).promoteMember (*EtcdServer).raftStatus (*EtcdServer).revokeExpiredLeases (*EtcdServer).sendMergedSnap (*EtcdServer).stopWithDelay (*EtcdServer).waitAppliedIndex (*EtcdServer).waitLeader (*downgradeEnabledHandler).ServeHTTP (*raftNode).getLatestTickTs (*raftNode).onStop (*raftNode).stop (*zapRaftLogger).Debugf GetClusterFromRemotePeers allowedVersionRange bootstrapExistingClusterNoWAL getDowngradeEnabled getDowngradeEnabledFromRemotePeers getVersion isCompatibleWithCluster isCompatibleWithVers isConnectedSince isConnectedToQuorumAfterAddingNewMemberSince newSnapshotReaderCloser numConnectedSince promoteMemberHTTP quorum verifySnapshotIndex
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*peerMemberPromoteHandler).ServeHTTP (*peerMembersHandler).ServeHTTP
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*Member).IsStarted (*RaftCluster).IsIDRemoved (*RaftCluster).IsReadyToPromoteMember (*RaftCluster).IsReadyToRemoveVotingMember (*RaftCluster).PromoteMember (*RaftCluster).RemoveMember (*RaftCluster).UpdateRaftAttributes (*RaftCluster).VotingMembers MembersByID.Less MembersByID.Swap NewClusterFromMembers NewMemberAsLearner RemovedMemberStoreKey ValidateClusterAndAssignIDs mustAddToRemovedMembersInStore
    - go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp (*Transport).ActiveSince (*Transport).AddPeer (*Transport).AddRemote (*Transport).Get (*Transport).RemoveAllPeers (*Transport).RemovePeer (*Transport).SendSnapshot (*Transport).Stop (*Transport).UpdatePeer (*Transport).removePeer (*closeNotifier).Close (*closeNotifier).closeNotify (*messageDecoder).decode (*messageDecoder).decodeLimit (*messageEncoder).encode (*msgAppV2Decoder).decode (*msgAppV2Encoder).encode (*peer).activeSince (*peer).attachOutgoingConn (*peer).pick (*peer).send (*peer).sendSnap (*peer).stop (*peer).update (*peerStatus).activate (*peerStatus).activeSince (*peerStatus).deactivate (*pipeline).handle (*pipeline).post (*pipeline).start (*pipeline).stop (*pipelineHandler).ServeHTTP (*snapshotHandler).ServeHTTP (*snapshotSender).post (*snapshotSender).send (*snapshotSender).stop (*streamHandler).ServeHTTP (*streamReader).close (*streamReader).decodeLoop (*streamReader).dial (*streamReader).run (*streamReader).start (*streamReader).stop (*streamWriter).attach (*streamWriter).close (*streamWriter).closeUnlocked (*streamWriter).run (*streamWriter).stop (*streamWriter).writec (*urlPicker).pick (*urlPicker).unreachable (*urlPicker).update addPeerToProber addRemoteFromRequest checkClusterCompatibilityFromHeader checkPostResponse checkStreamSupport checkVersionCompatibility compareMajorMinorVersion createPostRequest createSnapBody isLinkHeartbeatMessage isMsgApp isMsgSnap minClusterVersion monitorProbingStatus newCloseNotifier newMsgAppV2Decoder newMsgAppV2Encoder newPeerStatus newSnapshotSender newURLPicker reportCriticalError serverVersion setPeerURLsHeader startPeer startRemote startStreamWriter streamType.String streamType.endpoint waitSchedule
    - go.etcd.io/etcd/server/v3/etcdserver/api/snap (*Message).CloseNotify (*Message).CloseWithError (*Snapshotter).DBFilePath (*Snapshotter).SaveDBFrom (*Snapshotter).dbFilePath NewMessage fsyncSnapDir
    - go.etcd.io/etcd/server/v3/etcdserver/api/v2stats (*FollowerStats).Fail (*FollowerStats).Succ (*LeaderStats).Follower (*ServerStats).RecvAppendReq (*ServerStats).SendAppendReq (*statsQueue).Insert
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*ClusterServer).MemberAdd (*ClusterServer).MemberList (*ClusterServer).MemberPromote (*ClusterServer).MemberRemove (*ClusterServer).MemberUpdate (*ClusterServer).header (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive (*kvServer).DeleteRange logExpensiveRequestStats membersToProtoMembers
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).DeleteRange (*applierV3backend).LeaseRevoke (*authApplierV3).DeleteRange (*authApplierV3).LeaseRevoke
    - go.etcd.io/etcd/server/v3/etcdserver/txn DeleteRange IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).Keys (*Lease).Remaining (*Lease).expired (*Lease).forever (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Detach (*lessor).Recover (*lessor).Renew (*lessor).Revoke (*lessor).Stop LeaseQueue.Swap
    - go.etcd.io/etcd/server/v3/lease/leasehttp (*leaseHandler).ServeHTTP RenewHTTP TimeToLiveHTTP readResponse
    - go.etcd.io/etcd/server/v3/storage (*storage).Close (*storage).Sync OpenSnapshotBackend
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Close (*backend).Snapshot (*batchTxBuffered).CommitAndStop (*snapshot).Close
    - go.etcd.io/etcd/server/v3/storage/mvcc (*store).Close (*store).Restore (*txnReadWrite).Changes (*watchableStore).Close (*watchableStore).Restore NewReadOnlyTxnWrite watcherSet.union
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).ReadTx (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeReadAuthEnabled (*authReadTx).UnsafeReadAuthRevision (*membershipBackend).MustDeleteMemberFromBackend UnsafeDeleteLease
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Close (*WAL).Sync (*WAL).cut (*WAL).seq (*filePipeline).Close (*filePipeline).Open
    - go.etcd.io/raft/v3 (*node).ProposeConfChange (*node).ReportSnapshot (*node).ReportUnreachable (*node).Status (*node).Step (*node).Stop (*raft).appliedSnap (*raft).committedEntryInCurrentTerm (*raft).handleAppendEntries (*raft).handleHeartbeat (*raft).handleSnapshot (*raft).maybeSendAppend (*raft).maybeSendSnapshot (*raft).restore (*raft).sendAppend (*raft).sendHeartbeat (*raftLog).String (*raftLog).entries (*raftLog).findConflict (*raftLog).findConflictByTerm (*raftLog).isUpToDate (*raftLog).maybeAppend (*raftLog).nextUnstableSnapshot (*raftLog).restore (*raftLog).snapshot (*raftLog).stableSnapTo (*raftLog).zeroTermOnOutOfBounds (*readOnly).AckedIndex (*readOnly).addRequest (*readOnly).maybeAdvance (*readOnly).recvAck (*unstable).restore (*unstable).stableSnapTo IsLocalMsg confChangeToMsg extend getBasicStatus getProgressCopy getStatus logSliceFromMsgApp pbEntryID sendMsgReadIndexResponse stepFollower traceChangeConfEvent
    - go.etcd.io/raft/v3/confchange Changer.makeLearner Changer.remove nilAwareAdd
    - go.etcd.io/raft/v3/raftpb (*ConfChange).AsV1 MarshalConfChange
    - go.etcd.io/raft/v3/tracker (*Inflights).Add (*Inflights).Clone (*Inflights).Full (*Inflights).grow (*Progress).BecomeProbe (*Progress).BecomeSnapshot (*Progress).CanBumpCommit (*Progress).IsPaused (*Progress).MaybeDecrTo (*Progress).SentCommit (*Progress).SentEntries
