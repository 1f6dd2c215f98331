package member

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"
	"sync"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/lease"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/raft/v3/raftpb"
	"golang.org/x/crypto/bcrypt"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// A copy of a member's data differs from the original in three ways. It keeps everything else, including what earlier releases got wrong.
//
//   - Every address is replaced in the database, the log, and the Raft snapshots, so that a copy can't reach the real cluster.
//   - Leases last for a year, because their owners aren't there to renew them.
//   - The user root has a password that we know.
//
// None of this may change the outcome of an entry in the log. etcd logs a request first, and decides whether to refuse it when it applies
// it. A member that was behind applies such entries in the copy, and has to decide as the others did in the original. So users, permissions,
// alarms, and the list of members stay as they are here. They can only be changed safely by new entries, after the copies have started.

// leaseSeconds is the time to live of leases in a copy.
const leaseSeconds = 365 * 24 * 60 * 60

// Root is the user that exists whenever authentication is enabled.
const Root = "root"

// CopyPassword returns root's password in the copies that this process makes. It is random, so that no other user can log in to them.
var CopyPassword = sync.OnceValue(rand.Text)

// rootHash returns the bcrypt hash of CopyPassword, at the lowest cost.
var rootHash = sync.OnceValue(func() []byte {
	hash, _ := bcrypt.GenerateFromPassword([]byte(CopyPassword()), bcrypt.MinCost) // the length and the cost are valid
	return hash
})

// loggedRootHash returns rootHash as etcd 3.5 and later write it to the log. etcd 3.4 logs the password itself.
func loggedRootHash() string { return base64.StdEncoding.EncodeToString(rootHash()) }

// Moves gives the new URL for each of the members' URLs. All others are replaced by those of Unix sockets that don't exist.
type Moves map[string]string

// Add moves all URLs of a member to one address. They differ in their user names, which peers ignore.
func (m Moves) Add(from []string, to string) {
	for i, url := range from {
		if m[url] = to; i > 0 {
			m[url] = strings.Replace(to, "://", fmt.Sprintf("://url%d@", i+1), 1)
		}
	}
}

var urls = regexp.MustCompile(`(?i)\b(?:https?|unixs?):/[^"\\]*`)

// apply replaces all URLs in JSON. Equal ones stay equal and different ones stay different, because etcd refuses a new member whose URL is
// in use.
func (m Moves) apply(text []byte) []byte {
	return urls.ReplaceAllFunc(text, func(url []byte) []byte {
		if moved, ok := m[string(url)]; ok {
			return []byte(moved)
		}
		return fmt.Appendf(nil, "unix://gone-%08x:0", crc32.ChecksumIEEE(url))
	})
}

// applyToV2Store replaces the URLs in the part of a v2 store that describes the cluster. The user's keys stay as they are, because entries in
// the log may compare them with their old values.
func (m Moves) applyToV2Store(data []byte) []byte {
	var store struct {
		Root struct{ Children map[string]json.RawMessage }
	}
	if json.Unmarshal(data, &store) != nil {
		return m.apply(data) // no copy may keep the address of a real member
	}
	cluster := store.Root.Children["0"]
	return bytes.Replace(data, cluster, m.apply(cluster), 1)
}

// AdaptDatabase changes a database that is a copy, and isn't damaged.
func AdaptDatabase(path string, moves Moves) error {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return err
	}
	return errors.Join(db.Update(func(tx *bbolt.Tx) error {
		return errors.Join(
			rewrite(tx, "members", func(value []byte) ([]byte, error) { return moves.apply(value), nil }),
			rewrite(tx, "lease", adaptLease),
			rewrite(tx, "authUsers", adaptUser),
		)
	}), db.Close())
}

// rewrite changes all values of a bucket, if it exists.
func rewrite(tx *bbolt.Tx, name string, change func(value []byte) ([]byte, error)) error {
	bucket := tx.Bucket([]byte(name))
	if bucket == nil {
		return nil
	}
	changed := map[string][]byte{}
	err := bucket.ForEach(func(key, value []byte) (err error) {
		changed[string(key)], err = change(value)
		return err
	})
	for key, value := range changed {
		err = errors.Join(err, bucket.Put([]byte(key), value))
	}
	return err
}

func adaptLease(value []byte) ([]byte, error) {
	var l leasepb.Lease
	if err := proto.Unmarshal(value, &l); err != nil {
		return nil, errDamaged
	}
	return proto.Marshal(&leasepb.Lease{ID: l.GetID(), TTL: leaseSeconds})
}

// adaptUser gives root the known password, even if it had none because it used a client certificate.
func adaptUser(value []byte) ([]byte, error) {
	var user authpb.User
	if err := proto.Unmarshal(value, &user); err != nil {
		return nil, errDamaged
	}
	if string(user.GetName()) != Root {
		return bytes.Clone(value), nil
	}
	user.Password, user.Options = rootHash(), &authpb.UserAddOptions{}
	return proto.Marshal(&user)
}

// adaptEntry changes an entry of the log. Equal entries stay equal, so the members' logs still match.
func adaptEntry(data []byte, moves Moves) (_ []byte, err error) {
	var e raftpb.Entry
	if err := proto.Unmarshal(data, &e); err != nil {
		return nil, errDamaged
	}
	var change raftpb.ConfChange
	var request pb.InternalRaftRequest
	switch {
	case e.GetType() == raftpb.EntryConfChange:
		if err := proto.Unmarshal(e.GetData(), &change); err != nil {
			return nil, errDamaged
		}
		change.Context = moves.apply(change.GetContext())
		e.Data, err = proto.Marshal(&change)
	case announces(e.GetData()):
		e.Data = adaptAnnouncement(e.GetData(), moves)
	case proto.Unmarshal(e.GetData(), &request) == nil && adaptRequest(&request, moves):
		e.Data, err = proto.Marshal(&request)
	default:
		return data, nil
	}
	if err != nil {
		return nil, err
	}
	return proto.Marshal(&e)
}

// adaptRequest reports whether it has changed the request.
func adaptRequest(r *pb.InternalRaftRequest, moves Moves) bool {
	switch {
	case r.GetLeaseGrant() != nil && r.GetLeaseGrant().GetTTL() <= lease.MaxLeaseTTL: // a longer one was refused, and must be refused again
		r.LeaseGrant.TTL = leaseSeconds
	case r.GetLeaseCheckpoint() != nil:
		r.LeaseCheckpoint.Checkpoints = nil
	case r.GetAuthUserAdd().GetName() == Root:
		r.AuthUserAdd = &pb.AuthUserAddRequest{Name: Root, Password: CopyPassword(), HashedPassword: loggedRootHash(), Options: &authpb.UserAddOptions{}}
	case r.GetAuthUserChangePassword().GetName() == Root && isBase64(r.GetAuthUserChangePassword().GetHashedPassword()): // otherwise, it was refused
		r.AuthUserChangePassword = &pb.AuthUserChangePasswordRequest{Name: Root, Password: CopyPassword(), HashedPassword: loggedRootHash()}
	case r.GetClusterMemberAttrSet() != nil:
		all := r.GetClusterMemberAttrSet().GetMemberAttributes().GetClientUrls()
		for i, url := range all {
			all[i] = string(moves.apply([]byte(url)))
		}
	default:
		return false
	}
	return true
}

func isBase64(text string) bool {
	_, err := base64.StdEncoding.DecodeString(text)
	return err == nil
}

// announces reports whether an entry is an announcement, which follows the request's ID.
func announces(data []byte) bool {
	number, _, n := protowire.ConsumeField(data)
	return number == 1 && n > 0 && bytes.HasPrefix(data[n:], announcement)
}

// adaptAnnouncement replaces the URLs in the value of an announcement. The current API has no type for it any more.
func adaptAnnouncement(data []byte, moves Moves) (adapted []byte) {
	const pathField, valueField = 3, 4
	ofCluster := false // the user's own v2 keys are below /1
	for {
		number, kind, n := protowire.ConsumeField(data)
		if n < 0 {
			return append(adapted, data...)
		}
		value, _ := protowire.ConsumeBytes(data[protowire.SizeTag(number):])
		if number == pathField {
			ofCluster = bytes.HasPrefix(value, []byte("/0/"))
		}
		if number == valueField && kind == protowire.BytesType && ofCluster {
			adapted = protowire.AppendBytes(protowire.AppendTag(adapted, number, kind), moves.apply(value))
		} else {
			adapted = append(adapted, data[:n]...)
		}
		data = data[n:]
	}
}
