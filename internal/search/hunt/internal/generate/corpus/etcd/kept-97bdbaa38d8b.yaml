version: 1
name: hunt
seed: 424486561
target:
  variables: {backend.defragLimit: 50, lease.defaultLeaseCheckpointInterval: 1000000000, mvcc.chanBufLen: 4, mvcc.restoreChunkKeys: 7, mvcc.watchBatchMaxRevs: 50, wal.SegmentSizeBytes: 16384}
  heartbeat-interval: 100ms
  election-timeout: 1s
  snapshot-count: 100
  file-system: ext4
load:
  workload: [wr]
  mix: {read: 50, write: 50}
  rate: 60/s
  clients: 12
  duration: 5.45s
  warmup: 0s
  timeout: 1s
  ttl: 2s
faults:
  at:
    - {t: 840ms, do: partition, target: leader, shape: isolate, for: 140ms, provoke: true}
    - {t: 870ms, do: reset, target: all, shape: members, for: 3.31s, provoke: true}
    - {t: 1.71s, do: partition, target: n1, shape: one-way-out, for: 2.08s, provoke: true}
    - {t: 4.37s, do: pause, target: n1, for: 100ms, provoke: true}
    - {t: 4.38s, do: reset, target: all, shape: members, for: 200ms, provoke: true}
    - {t: 4.54s, do: partition, target: minority, shape: majority-minority, for: 410ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/etcd/api/v3/etcdserverpb (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp
    - go.etcd.io/etcd/client/pkg/v3/transport IsClosedConnError
    - go.etcd.io/etcd/client/pkg/v3/types IDSlice.Less IDSlice.Swap
    - go.etcd.io/etcd/pkg/v3/contention (*TimeoutDetector).Observe
    - go.etcd.io/etcd/pkg/v3/httputil GracefulClose
    - go.etcd.io/etcd/pkg/v3/ioutil (*limitedBufferReader).Read NewLimitedBufferReader
    - go.etcd.io/etcd/server/v3/etcdserver (*EtcdServer).IsIDRemoved (*EtcdServer).Process (*EtcdServer).ReportUnreachable (*EtcdServer).parseProposeCtxErr (*zapRaftLogger).Debugf (*zapRaftLogger).Warningf getVersion isConnectedSince isConnectedToQuorumSince numConnectedSince quorum
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*peerMembersHandler).ServeHTTP
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*RaftCluster).IsIDRemoved MembersByID.Less MembersByID.Swap NewClusterFromMembers
    - go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp (*Transport).ActivePeers (*Transport).ActiveSince (*Transport).AddPeer (*Transport).AddRemote (*Transport).Get (*closeNotifier).Close (*closeNotifier).closeNotify (*messageDecoder).decode (*messageDecoder).decodeLimit (*messageEncoder).encode (*msgAppV2Decoder).decode (*msgAppV2Encoder).encode (*peer).activeSince (*peer).attachOutgoingConn (*peer).pick (*peer).send (*peerStatus).activate (*peerStatus).activeSince (*peerStatus).deactivate (*peerStatus).isActive (*pipeline).handle (*pipeline).post (*pipeline).start (*pipelineHandler).ServeHTTP (*streamHandler).ServeHTTP (*streamReader).close (*streamReader).decodeLoop (*streamReader).dial (*streamReader).run (*streamReader).start (*streamWriter).attach (*streamWriter).close (*streamWriter).closeUnlocked (*streamWriter).run (*streamWriter).writec (*urlPicker).pick (*urlPicker).unreachable addPeerToProber addRemoteFromRequest checkClusterCompatibilityFromHeader checkPostResponse checkStreamSupport checkVersionCompatibility compareMajorMinorVersion createPostRequest isLinkHeartbeatMessage isMsgApp isMsgSnap minClusterVersion monitorProbingStatus newCloseNotifier newMsgAppV2Decoder newMsgAppV2Encoder newPeerStatus newSnapshotSender newURLPicker serverVersion setPeerURLsHeader startPeer startStreamWriter streamType.String streamType.endpoint
    - go.etcd.io/etcd/server/v3/etcdserver/api/v2stats (*FollowerStats).Succ (*LeaderStats).Follower (*ServerStats).RecvAppendReq (*ServerStats).SendAppendReq (*statsQueue).Insert
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc logExpensiveRequestStats
    - go.etcd.io/etcd/server/v3/etcdserver/txn IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest
    - go.etcd.io/etcd/server/v3/etcdserver/version (*Monitor).CancelDowngradeIfNeeded
    - go.etcd.io/etcd/server/v3/storage/mvcc (*txnReadWrite).Changes NewReadOnlyTxnWrite
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).cut (*WAL).seq (*filePipeline).Open
    - go.etcd.io/raft/v3 (*node).ReportUnreachable (*node).Step (*raft).committedEntryInCurrentTerm (*raft).handleAppendEntries (*raft).handleHeartbeat (*raft).maybeSendAppend (*raft).sendAppend (*raft).sendHeartbeat (*raftLog).entries (*raftLog).findConflict (*raftLog).findConflictByTerm (*raftLog).isUpToDate (*raftLog).maybeAppend (*raftLog).zeroTermOnOutOfBounds (*readOnly).AckedIndex (*readOnly).addRequest (*readOnly).maybeAdvance (*readOnly).recvAck IsLocalMsg extend logSliceFromMsgApp pbEntryID sendMsgReadIndexResponse stepFollower
    - go.etcd.io/raft/v3/tracker (*Inflights).Add (*Inflights).Full (*Inflights).grow (*Progress).BecomeProbe (*Progress).CanBumpCommit (*Progress).IsPaused (*Progress).MaybeDecrTo (*Progress).SentCommit (*Progress).SentEntries
