version: 1
name: hunt
seed: 259196873
target:
  heartbeat-interval: 100ms
  election-timeout: 500ms
  snapshot-count: 5
  vary: true
  assertions: true
  file-system: posix
load:
  workload: [api, watch-many, lock-etcd-set, bank]
  mix: {compact: 10, delete: 30, fenced: 30, inspect: 10, keep: 30, lease: 30, maintain: 10, operate: 10, probe: 10, put: 30, range: 10, read: 30, transfer: 10, txn: 30, txn-past: 30, txn-replace: 30}
  rate: 100/s
  clients: 24
  duration: 6.61s
  warmup: 0s
  timeout: 500ms
  ttl: 2s
  hold: 700ms
faults:
  at:
    - {t: 260ms, do: lose, target: follower, shape: appends, for: 650ms, provoke: true}
    - {t: 1.13s, do: compact, for: 150ms, provoke: true}
    - {t: 1.96s, do: move-leader, for: 110ms, provoke: true}
    - {t: 2.22s, do: defrag, target: all, for: 140ms, provoke: true}
    - {t: 2.52s, do: lose, target: follower, shape: appends, for: 760ms, provoke: true}
    - {t: 3.96s, do: stop, target: leader, for: 120ms, provoke: true}
  overtime: 1m30s
  last-write: 1400KiB
timing:
  races: true
checker:
  timeout: 12s
hunt:
  reached:
    - go.etcd.io/bbolt (*Bucket).dereference (*DB).Close (*DB).Path (*DB).View (*DB).close (*Tx).Cursor (*Tx).WriteTo (*node).childIndex (*node).dereference (*node).free (*node).minKeys (*node).nextSibling (*node).numChildren (*node).prevSibling (*node).removeChild funlock getDiscardLogger nodes.Swap
    - go.etcd.io/bbolt/internal/common (*Meta).DecTxid Pgids.Merge
    - go.etcd.io/bbolt/internal/freelist (*array).Allocate (*array).FreeCount (*array).Init (*array).freePageIds (*array).mergeSpans NewArrayFreelist
    - go.etcd.io/etcd/api/v3/etcdserverpb (*loggableValueCompare).String (*requestOpStringer).String (*txnRequestStringer).String NewLoggableTxnRequest newLoggableRequestOp newLoggableValueCompare
    - go.etcd.io/etcd/api/v3/v3rpc/rpctypes EtcdError.Error
    - go.etcd.io/etcd/client/pkg/v3/transport IsClosedConnError
    - go.etcd.io/etcd/client/pkg/v3/types IDSlice.Less IDSlice.Swap
    - go.etcd.io/etcd/client/pkg/v3/verify verifier
    - go.etcd.io/etcd/client/v3 (*Client).Ctx (*Cmp).Clone (*Cmp).GetCompare (*Cmp).ensureCompare (*Op).applyOpts (*WatchResponse).Err (*WatchResponse).IsProgressNotify (*kv).Delete (*kv).Do (*kv).Get (*kv).Txn (*lessor).KeepAlive (*lessor).deadlineLoop (*lessor).keepAliveCtxCloser (*lessor).recvKeepAliveLoop (*lessor).resetRecv (*lessor).sendKeepAliveLoop (*txn).Commit (*txn).Else (*txn).If (*txn).Then (*valCtx).Done (*watchGRPCStream).addSubstream (*watchGRPCStream).closeSubstream (*watchGRPCStream).dispatchEvent (*watchGRPCStream).joinSubstreams (*watchGRPCStream).newWatchClient (*watchGRPCStream).nextResume (*watchGRPCStream).openWatchClient (*watchGRPCStream).recordBufWait (*watchGRPCStream).run (*watchGRPCStream).serveSubstream (*watchGRPCStream).serveWatchClient (*watchGRPCStream).startBufWait (*watchGRPCStream).unicastResponse (*watchGRPCStream).waitCancelSubstreams (*watchRequest).toPB (*watcher).Watch (*watcher).closeStream (*watcher).newWatcherGRPCStream Compare ContextError CreateRevision IsOptsWithFromKey IsOptsWithPrefix NewOp Op.IsSortOptionValid Op.isWrite Op.toRangeRequest Op.toRequestOp OpDelete OpGet OpPut OpWatch WithFirstCreate WithLastCreate WithLease WithLimit WithMaxCreateRev WithPrefix WithRev WithSort cloneCompare ensureWatchHeader getPrefix mustInt64 streamKeyFromCtx withMax withTop
    - go.etcd.io/etcd/client/v3/concurrency (*Mutex).Header (*Mutex).Key (*Mutex).Lock (*Mutex).Unlock (*Mutex).tryAcquire (*Session).Client (*Session).Lease (*Session).Orphan NewMutex NewSession WithContext WithLease waitDelete waitDeletes
    - go.etcd.io/etcd/pkg/v3/adt (*intervalNode).updateMax (*intervalTree).Union
    - go.etcd.io/etcd/pkg/v3/contention (*TimeoutDetector).Observe
    - go.etcd.io/etcd/pkg/v3/httputil GetHostname GracefulClose
    - go.etcd.io/etcd/pkg/v3/ioutil (*exactReadCloser).Close (*exactReadCloser).Read (*limitedBufferReader).Read NewExactReadCloser NewLimitedBufferReader
    - go.etcd.io/etcd/pkg/v3/schedule (*fifo).Stop
    - go.etcd.io/etcd/pkg/v3/traceutil (*Field).format (*Trace).LogWithStepThreshold (*Trace).logInfo writeFields
    - go.etcd.io/etcd/server/v3/auth (*authStore).Recover (*authStore).WithRoot (*authStore).setRevision func.L31.C3
    - go.etcd.io/etcd/server/v3/embed (*Etcd).Close (*Etcd).errHandler (*accessController).ServeHTTP (*serveCtx).close addCORSHeader stopServers
    - go.etcd.io/etcd/server/v3/etcdserver (*AccessController).IsHostWhitelisted (*AccessController).OriginAllowed (*EtcdServer).Alarm (*EtcdServer).ApplyWaitCommit (*EtcdServer).Compact (*EtcdServer).CorruptionChecker (*EtcdServer).Defragment (*EtcdServer).DeleteRange (*EtcdServer).IsIDRemoved (*EtcdServer).LeaseLeases (*EtcdServer).LeaseRenew (*EtcdServer).LeaseRevoke (*EtcdServer).LeaseTimeToLive (*EtcdServer).LinearizableReadNotify (*EtcdServer).MemberList (*EtcdServer).MoveLeader (*EtcdServer).Process (*EtcdServer).ReportSnapshot (*EtcdServer).ReportUnreachable (*EtcdServer).UpdateMember (*EtcdServer).checkLeaseLeases (*EtcdServer).checkLeaseRenew (*EtcdServer).checkLeaseTimeToLive (*EtcdServer).checkMembershipOperationPermission (*EtcdServer).configure (*EtcdServer).createMergedSnapshotMessage (*EtcdServer).ensureLeadership (*EtcdServer).getPeerHashKVs (*EtcdServer).isActive (*EtcdServer).leaseTimeToLive (*EtcdServer).newHeader (*EtcdServer).parseProposeCtxErr (*EtcdServer).revokeExpiredLeases (*EtcdServer).sendMergedSnap (*EtcdServer).waitAppliedIndex (*EtcdServer).waitLeader (*corruptionChecker).CompactHashCheck (*corruptionChecker).InitialCheck (*corruptionChecker).PeriodicCheck (*corruptionChecker).checkPeerHashes (*corruptionChecker).handleConsistentHash (*corruptionChecker).uncheckedRevisions (*hashKVHandler).ServeHTTP (*raftNode).getLatestTickTs (*zapRaftLogger).Debugf HashByRev getVersion hasherAdapter.PeerHashByRev hasherAdapter.ReqTimeout isConnectedSince maybeDefragBackend newSnapshotReaderCloser verifySnapshotIndex
    - go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp (*CheckRegistry).runHealthChecks (*peerMembersHandler).ServeHTTP checkAPI checkAlarms checkLeader filterCheckList getQuerySet getSerializableFlag listToStringSet recordMetrics
    - go.etcd.io/etcd/server/v3/etcdserver/api/membership (*RaftCluster).IsIDRemoved (*RaftCluster).UpdateRaftAttributes MembersByID.Less MembersByID.Swap NewClusterFromMembers
    - go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp (*Transport).ActivePeers (*Transport).ActiveSince (*Transport).AddPeer (*Transport).AddRemote (*Transport).Get (*Transport).RemoveAllPeers (*Transport).SendSnapshot (*Transport).UpdatePeer (*Transport).removePeer (*closeNotifier).Close (*closeNotifier).closeNotify (*messageDecoder).decode (*messageDecoder).decodeLimit (*messageEncoder).encode (*msgAppV2Decoder).decode (*msgAppV2Encoder).encode (*peer).activeSince (*peer).attachOutgoingConn (*peer).pick (*peer).send (*peer).sendSnap (*peer).stop (*peer).update (*peerStatus).activate (*peerStatus).activeSince (*peerStatus).deactivate (*pipeline).handle (*pipeline).post (*pipeline).start (*pipeline).stop (*pipelineHandler).ServeHTTP (*snapshotHandler).ServeHTTP (*snapshotSender).post (*snapshotSender).send (*snapshotSender).stop (*streamHandler).ServeHTTP (*streamReader).close (*streamReader).decodeLoop (*streamReader).dial (*streamReader).run (*streamReader).start (*streamReader).stop (*streamWriter).attach (*streamWriter).close (*streamWriter).closeUnlocked (*streamWriter).run (*streamWriter).stop (*streamWriter).writec (*urlPicker).pick (*urlPicker).unreachable (*urlPicker).update addPeerToProber addRemoteFromRequest checkClusterCompatibilityFromHeader checkPostResponse checkStreamSupport checkVersionCompatibility compareMajorMinorVersion createPostRequest createSnapBody isLinkHeartbeatMessage isMsgApp isMsgSnap minClusterVersion monitorProbingStatus newCloseNotifier newMsgAppV2Decoder newMsgAppV2Encoder newPeerStatus newSnapshotSender newURLPicker serverVersion setPeerURLsHeader startPeer startStreamWriter streamType.String streamType.endpoint
    - go.etcd.io/etcd/server/v3/etcdserver/api/snap (*Message).CloseNotify (*Message).CloseWithError (*Snapshotter).DBFilePath (*Snapshotter).SaveDBFrom (*Snapshotter).dbFilePath NewMessage fsyncSnapDir
    - go.etcd.io/etcd/server/v3/etcdserver/api/v2stats (*FollowerStats).Succ (*LeaderStats).Follower (*ServerStats).RecvAppendReq (*ServerStats).SendAppendReq (*statsQueue).Insert
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3client (*watchWrapper).Watch
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3lock (*lockServer).Lock (*lockServer).Unlock
    - go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc (*ClusterServer).MemberList (*ClusterServer).MemberUpdate (*ClusterServer).header (*LeaseServer).LeaseKeepAlive (*LeaseServer).LeaseLeases (*LeaseServer).LeaseRevoke (*LeaseServer).LeaseTimeToLive (*LeaseServer).leaseKeepAlive (*authMaintenanceServer).Alarm (*authMaintenanceServer).Defragment (*authMaintenanceServer).Hash (*authMaintenanceServer).MoveLeader (*authMaintenanceServer).Snapshot (*healthNotifier).defragFinished (*healthNotifier).defragStarted (*kvServer).Compact (*kvServer).DeleteRange (*maintenanceServer).Alarm (*maintenanceServer).Defragment (*maintenanceServer).Hash (*maintenanceServer).MoveLeader (*maintenanceServer).Snapshot logExpensiveRequestStats membersToProtoMembers
    - go.etcd.io/etcd/server/v3/etcdserver/apply (*applierV3backend).Alarm (*applierV3backend).Compaction (*applierV3backend).DeleteRange (*applierV3backend).LeaseRevoke (*authApplierV3).DeleteRange (*authApplierV3).LeaseRevoke (*uberApplier).Alarm
    - go.etcd.io/etcd/server/v3/etcdserver/txn (*kvSort).Len (*kvSort).Swap (*kvSortByCreate).Less (*kvSortByMod).Less (*kvSortByVersion).Less DeleteRange IsTxnSerializable WarnOfExpensiveReadOnlyTxnRequest WarnOfFailedRequest pruneKVs
    - go.etcd.io/etcd/server/v3/lease (*Lease).Demoted (*Lease).Keys (*Lease).Remaining (*Lease).expired (*Lease).forever (*LeaseExpiredNotifier).Unregister (*LeaseQueue).Pop (*lessor).Detach (*lessor).Leases (*lessor).Recover (*lessor).Renew (*lessor).Revoke (*lessor).unsafeLeases LeaseQueue.Swap leasesByExpiry.Len leasesByExpiry.Less leasesByExpiry.Swap
    - go.etcd.io/etcd/server/v3/lease/leasehttp (*leaseHandler).ServeHTTP RenewHTTP TimeToLiveHTTP readResponse
    - go.etcd.io/etcd/server/v3/proxy/grpcproxy/adapter (*chanStream).Context (*chanStream).RecvMsg (*chanStream).SendMsg (*kvs2kvc).DeleteRange (*kvs2kvc).Range (*kvs2kvc).Txn (*ls2lc).LeaseKeepAlive (*ls2lcClientStream).Recv (*ls2lcServerStream).Recv (*ws2wc).Watch (*ws2wcClientStream).Recv (*ws2wcClientStream).Send (*ws2wcServerStream).Recv (*ws2wcServerStream).Send newPipeStream
    - go.etcd.io/etcd/server/v3/storage (*storage).Sync OpenSnapshotBackend
    - go.etcd.io/etcd/server/v3/storage/backend (*backend).Close (*backend).Defrag (*backend).Hash (*backend).OpenReadTxN (*backend).Snapshot (*backend).defrag (*batchTxBuffered).CommitAndStop (*snapshot).Close defragdb insideApply unsafeVerifyTxConsistency
    - go.etcd.io/etcd/server/v3/storage/mvcc (*hashStorage).Hash (*hashStorage).Hashes (*hashStorage).Store (*keyIndex).compact (*store).Compact (*store).Restore (*store).checkPrevCompactionCompleted (*store).compact (*store).compactBarrier (*store).compactLockfree (*store).hash (*store).scheduleCompaction (*store).updateCompactRev (*storeTxnCommon).FirstRev (*treeIndex).Compact (*treeIndex).CountRevisions (*txnReadWrite).Changes (*watchStream).Cancel (*watchableStore).Restore NewReadOnlyTxnWrite SetScheduledCompact UnsafeSetFinishedCompact UnsafeSetScheduledCompact func.L178.C3 func.L195.C3 func.L213.C3 func.L254.C3 func.L270.C3 watcherSet.union watcherSetByKey.add watcherSetByKey.delete
    - go.etcd.io/etcd/server/v3/storage/schema (*authBackend).ReadTx (*authReadTx).RLock (*authReadTx).RUnlock (*authReadTx).UnsafeGetAllUsers (*authReadTx).UnsafeReadAuthEnabled (*authReadTx).UnsafeReadAuthRevision DefaultIgnores ReadStorageVersion UnsafeDeleteLease
    - go.etcd.io/etcd/server/v3/storage/wal (*WAL).Sync
    - go.etcd.io/raft/v3 (*node).ProposeConfChange (*node).ReportSnapshot (*node).ReportUnreachable (*node).Step (*node).TransferLeadership (*raft).appliedSnap (*raft).committedEntryInCurrentTerm (*raft).handleAppendEntries (*raft).handleHeartbeat (*raft).handleSnapshot (*raft).maybeSendAppend (*raft).maybeSendSnapshot (*raft).restore (*raft).sendAppend (*raft).sendHeartbeat (*raft).sendTimeoutNow (*raftLog).String (*raftLog).entries (*raftLog).findConflict (*raftLog).findConflictByTerm (*raftLog).isUpToDate (*raftLog).maybeAppend (*raftLog).nextUnstableSnapshot (*raftLog).restore (*raftLog).scan (*raftLog).snapshot (*raftLog).stableSnapTo (*raftLog).zeroTermOnOutOfBounds (*readOnly).AckedIndex (*readOnly).addRequest (*readOnly).maybeAdvance (*readOnly).recvAck (*unstable).restore (*unstable).stableSnapTo IsLocalMsg confChangeToMsg extend logSliceFromMsgApp pbEntryID sendMsgReadIndexResponse stepFollower traceChangeConfEvent
    - go.etcd.io/raft/v3/raftpb (*ConfChange).AsV1 MarshalConfChange
    - go.etcd.io/raft/v3/tracker (*Inflights).Add (*Inflights).Full (*Inflights).grow (*Progress).BecomeProbe (*Progress).BecomeSnapshot (*Progress).CanBumpCommit (*Progress).IsPaused (*Progress).MaybeDecrTo (*Progress).SentCommit (*Progress).SentEntries
