package member

import (
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

// Messages of the lock and election services. They are part of etcd's server module, which only this package imports.
type (
	LockRequest     = v3lockpb.LockRequest
	UnlockRequest   = v3lockpb.UnlockRequest
	CampaignRequest = v3electionpb.CampaignRequest
	ProclaimRequest = v3electionpb.ProclaimRequest
	ResignRequest   = v3electionpb.ResignRequest
	LeaderRequest   = v3electionpb.LeaderRequest
	LeaderResponse  = v3electionpb.LeaderResponse
	LeaderKey       = v3electionpb.LeaderKey
	LockClient      = v3lockpb.LockClient
	ElectionClient  = v3electionpb.ElectionClient
)

// Clients of both services.
var (
	NewLockClient     = v3lockpb.NewLockClient
	NewElectionClient = v3electionpb.NewElectionClient
)
