version: 1
name: hunt
seed: 888840832
target:
  variables: {mvcc.maxWatchersPerSync: 32, mvcc.restoreChunkKeys: 100, mvcc.watchBatchMaxRevs: 200, wal.SegmentSizeBytes: 102400}
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 20
  vary: true
  front: gateway
  file-system: ext4
load:
  workload: [set, discovery]
  mix: {add-element: 160, crash: 40, leave: 160, read: 10, read-elements: 20, revoke: 20}
  mixes:
    - {t: 2.2s, mix: {add-element: 160, crash: 40, leave: 160, read: 10, read-elements: 80, revoke: 20}}
    - {t: 5.07s, mix: {add-element: 160, crash: 160, leave: 160, read: 10, read-elements: 20, revoke: 20}}
  rate: 80/s
  clients: 8
  duration: 6.5s
  warmup: 0s
  timeout: 100ms
  keys:
    live: 3
    val-size: 300
  ttl: 2s
  hold: 700ms
faults:
  at:
    - {t: 540ms, do: partition, target: n2, for: 3.88s, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  power-cuts: true
hunt:
  reached:
    - go.etcd.io/bbolt (*DB).Close (*DB).close (*Tx).WriteTo (*node).minKeys funlock nodes.Swap
    - go.etcd.io/bbolt/internal/common (*Meta).DecTxid
    - go.etcd.io/etcd/client/pkg/v3/transport IsClosedConnError
    - go.etcd.io/etcd/client/pkg/v3/types IDSlice.Less IDSlice.Swap
    - go.etcd.io/etcd/pkg/v3/adt (*intervalTree).replaceParent (*intervalTree).rotateLeft (*intervalTree).rotateRight
    - go.etcd.io/etcd/pkg/v3/contention (*TimeoutDetector).Observe
    - go.etcd.io/etcd/pkg/v3/debugutil PProfHandlers
    - go.etcd.io/etcd/pkg/v3/httputil GracefulClose
    - go.etcd.io/etcd/pkg/v3/ioutil (*exactReadCloser).Close (*exactReadCloser).Read NewExactReadCloser
    - go.etcd.io/etcd/pkg/v3/schedule (*fifo).Stop
    - go.etcd.io/etcd/server/v3/auth (*authStore).Recover (*authStore).WithRoot (*authStore).setRevision
    - go.etcd.io/etcd/server/v3/embed (*serveCtx).registerPprof (*serveCtx).registerTrace (*serveCtx).registerUserHandler
    - go.etcd.io/etcd/server/v3/etcdmain discoverEndpoints startGateway stripSchema
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).ApplyWaitCommit (*EtcdServer).IsIDRemoved (*EtcdServer).LeaseRenew (*EtcdServer).LeaseTimeToLive (*EtcdServer).Process (*EtcdServer).ReportSnapshot (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).createMergedSnapshotMessage (*EtcdServer).ensureLeadership (*EtcdServer).isActive (*EtcdServer).leaseTimeToLive (*EtcdServer).parseProposeCtxErr (*EtcdServer).revokeExpiredLeases (*EtcdServer).sendMergedSnap (*EtcdServer).waitAppliedIndex (*EtcdServer).waitLeader (*raftNode).getLatestTickTs (*zapRaftLogger).Debugf getVersion isConnectedSince isConnectedToQuorumSince maybeDefragBackend newSnapshotReaderCloser numConnectedSince quorum verifySnapshotIndex
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*peerMembersHandler).ServeHTTP
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*RaftCluster).IsIDRemoved MembersByID.Less MembersByID.Swap NewClusterFromMembers
    - go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp (*Transport).ActivePeers (*Transport).ActiveSince (*Transport).AddPeer (*Transport).AddRemote (*Transport).Get (*Transport).RemoveAllPeers (*Transport).SendSnapshot (*Transport).removePeer (*closeNotifier).Close (*closeNotifier).closeNotify (*messageDecoder).decode (*messageDecoder).decodeLimit (*messageEncoder).encode (*msgAppV2Decoder).decode (*msgAppV2Encoder).encode (*peer).activeSince (*peer).attachOutgoingConn (*peer).pick (*peer).send (*peer).sendSnap (*peer).stop (*peerStatus).activate (*peerStatus).activeSince (*peerStatus).deactivate (*pipeline).handle (*pipeline).start (*pipeline).stop (*snapshotHandler).ServeHTTP (*snapshotSender).post (*snapshotSender).send (*snapshotSender).stop (*streamHandler).ServeHTTP (*streamReader).close (*streamReader).decodeLoop (*streamReader).dial (*streamReader).run (*streamReader).start (*streamReader).stop (*streamWriter).attach (*streamWriter).close (*streamWriter).closeUnlocked (*streamWriter).run (*streamWriter).stop (*streamWriter).writec (*urlPicker).pick (*urlPicker).unreachable addPeerToProber addRemoteFromRequest checkClusterCompatibilityFromHeader checkPostResponse checkStreamSupport checkVersionCompatibility compareMajorMinorVersion createPostRequest createSnapBody isLinkHeartbeatMessage isMsgApp isMsgSnap minClusterVersion monitorProbingStatus newCloseNotifier newMsgAppV2Decoder newMsgAppV2Encoder newPeerStatus newSnapshotSender newURLPicker serverVersion setPeerURLsHeader startPeer startStreamWriter streamType.String streamType.endpoint
    - go.etcd.io/etcd/server/v3/etcdserver/api/snap (*Message).CloseNotify (*Message).CloseWithError (*Snapshotter).DBFilePath (*Snapshotter).SaveDBFrom (*Snapshotter).dbFilePath NewMessage fsyncSnapDir
    - go.etcd.io/etcd/server/v3/etcdserver/api/v2stats (*FollowerStats).Succ (*LeaderStats).Follower (*ServerStats).RecvAppendReq (*ServerStats).SendAppendReq (*statsQueue).Insert
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3compactor (*Periodic).Pause (*Periodic).Resume (*Periodic).Run (*Periodic).getCompactInterval (*Periodic).getRetentions (*Periodic).getRetryInterval New newPeriodic
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive logGenericRequestStats
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).expired (*Lease).forever (*lessor).Detach (*lessor).Recover (*lessor).Renew
    - go.etcd.io/etcd/server/v3/lease/leasehttp (*leaseHandler).ServeHTTP RenewHTTP readResponse
    - go.etcd.io/etcd/server/v3/proxy/tcpproxy (*TCPProxy).Run (*TCPProxy).pick (*TCPProxy).runMonitor (*TCPProxy).serve (*remote).isActive
    - go.etcd.io/etcd/server/v3/storage (*storage).Sync OpenSnapshotBackend
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Close (*backend).Snapshot (*batchTxBuffered).CommitAndStop (*snapshot).Close
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Store (*store).Restore (*watchableStore).Restore UnsafeSetFinishedCompact watcherSet.union
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).ReadTx (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeReadAuthEnabled (*authReadTx).UnsafeReadAuthRevision
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Sync
    - go.etcd.io/raft/v3 (*node).ReportSnapshot (*node).Step (*raft).appliedSnap (*raft).committedEntryInCurrentTerm (*raft).handleAppendEntries (*raft).handleHeartbeat (*raft).handleSnapshot (*raft).maybeSendAppend (*raft).maybeSendSnapshot (*raft).restore (*raft).sendAppend (*raft).sendHeartbeat (*raftLog).String (*raftLog).entries (*raftLog).findConflict (*raftLog).findConflictByTerm (*raftLog).isUpToDate (*raftLog).maybeAppend (*raftLog).nextUnstableSnapshot (*raftLog).restore (*raftLog).snapshot (*raftLog).stableSnapTo (*raftLog).zeroTermOnOutOfBounds (*readOnly).AckedIndex (*readOnly).addRequest (*readOnly).maybeAdvance (*readOnly).recvAck (*unstable).restore (*unstable).stableSnapTo IsLocalMsg extend logSliceFromMsgApp pbEntryID sendMsgReadIndexResponse stepFollower
    - go.etcd.io/raft/v3/tracker (*Inflights).Add (*Inflights).Count (*Inflights).Full (*Inflights).grow (*Progress).BecomeProbe (*Progress).BecomeSnapshot (*Progress).CanBumpCommit (*Progress).IsPaused (*Progress).MaybeDecrTo (*Progress).SentCommit (*Progress).SentEntries (*Progress).String StateType.String
