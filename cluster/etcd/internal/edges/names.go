package edges

import (
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/listable"
)

// Names returns the facts that a call may change. One that this function doesn't know may change none.
func (c Call) Names() (names listable.Names) {
	switch r := c.Request.(type) {
	case *pb.PutRequest:
		return keysFrom(r.Key, nil)
	case *pb.DeleteRangeRequest:
		return keysFrom(r.Key, r.RangeEnd)
	case *pb.TxnRequest:
		return namesOfTxn(r)
	case *member.LockRequest:
		return contenders(r.Name)
	case *member.CampaignRequest:
		return contenders(r.Name)
	case *member.UnlockRequest:
		return keysFrom(r.Key, nil)
	case *member.ProclaimRequest:
		return keysFrom(r.GetLeader().GetKey(), nil)
	case *member.ResignRequest:
		return keysFrom(r.GetLeader().GetKey(), nil)
	case *pb.LeaseGrantRequest:
		return listable.Only(leaseFact(r.ID))
	case *pb.LeaseRevokeRequest:
		return listable.Only(leaseFact(r.ID))
	case *pb.MemberAddRequest:
		return listable.Below(learnerFact)
	case *pb.MemberRemoveRequest:
		return listable.Below(memberFact(r.ID))
	case *pb.MemberUpdateRequest:
		return listable.Only(memberFact(r.ID) + addresses)
	case *pb.MemberPromoteRequest:
		return listable.Only(memberFact(r.ID) + votes)
	case *pb.AlarmRequest:
		if r.Action != pb.AlarmRequest_GET {
			return listable.Only(alarmFact(r.MemberID, r.Alarm))
		}
	case *pb.AuthEnableRequest, *pb.AuthDisableRequest:
		return listable.Only(authFact)
	case *pb.AuthUserAddRequest:
		return listable.Only(userFact(r.Name))
	case *pb.AuthUserDeleteRequest:
		return listable.Below(userFact(r.Name))
	case *pb.AuthUserGrantRoleRequest:
		return listable.Only(userFact(r.User) + " has " + roleFact(r.Role))
	case *pb.AuthUserRevokeRoleRequest:
		return listable.Only(userFact(r.Name) + " has " + roleFact(r.Role))
	case *pb.AuthRoleAddRequest:
		return listable.Only(roleFact(r.Name))
	case *pb.AuthRoleDeleteRequest:
		return listable.Below(roleFact(r.Role))
	case *pb.AuthRoleGrantPermissionRequest:
		return listable.Only(permissionFact(r.Name, r.GetPerm().GetKey(), r.GetPerm().GetRangeEnd()))
	case *pb.AuthRoleRevokePermissionRequest:
		return listable.Only(permissionFact(r.Role, r.Key, r.RangeEnd))
	}
	return nil
}

func namesOfTxn(txn *pb.TxnRequest) (names listable.Names) {
	for _, side := range [][]*pb.RequestOp{txn.GetSuccess(), txn.GetFailure()} {
		for _, op := range side {
			switch put, remove := op.GetRequestPut(), op.GetRequestDeleteRange(); {
			case put != nil:
				names = names.With(keysFrom(put.Key, nil))
			case remove != nil:
				names = names.With(keysFrom(remove.Key, remove.RangeEnd))
			default:
				names = names.With(namesOfTxn(op.GetRequestTxn()))
			}
		}
	}
	return names
}

func keysFrom(key, end []byte) listable.Names {
	switch string(end) {
	case "":
		return listable.Only(keyFact(key))
	case "\x00":
		return listable.Names{keyFact(key), history.PrefixEnd(keyFact(nil))}
	}
	return listable.Names{keyFact(key), keyFact(end)}
}

func contenders(lock []byte) listable.Names {
	if len(lock) >= longestName {
		return listable.Below(keyFact(lock[:longestName]))
	}
	return listable.Below(keyFact(lock) + "/")
}

// longestName is how much of a name a fact has. All longer ones that are drawn begin with one another, so their lengths keep their order.
const longestName = 40

func short(name string) string {
	if len(name) <= longestName {
		return name
	}
	return fmt.Sprintf("%s… of %07d bytes", name[:longestName], len(name))
}

// The names of facts, and their parts.
const authFact, learnerFact, addresses, votes = "authentication", "member that never started", ": addresses", ": votes"

func keyFact(key []byte) string   { return "key " + short(string(key)) }
func leaseFact(id int64) string   { return fmt.Sprint("lease ", id) }
func userFact(name string) string { return fmt.Sprintf("user %q", short(name)) }
func roleFact(name string) string { return fmt.Sprintf("role %q", short(name)) }

func memberFact(id uint64) string {
	if id == learner {
		return learnerFact
	}
	return fmt.Sprintf("member %016x", id)
}

func alarmFact(id uint64, alarm pb.AlarmType) string { return fmt.Sprintf("alarm %v of %x", alarm, id) }

func permissionFact(role string, key, end []byte) string {
	return fmt.Sprintf("%s from %q to %q", roleFact(role), short(string(key)), short(string(end)))
}
