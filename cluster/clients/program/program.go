// Package program turns a few Go functions into a client program for Whitewater. It implements the protocol of docs/CLIENTS.md, and imports
// only the standard library.
//
//	func main() {
//		program.Main(program.Client{Get: get, Put: put})
//	}
//
// Each function sends one request to the member that its Target names, and must not repeat a write. An error means that the outcome is
// unknown, unless Failed marks it. The functions are called concurrently, and must return when their context ends.
package program

import (
	"context"
	"time"
)

// Client has the requests that a store supports. Get and Put are required. Every other function may be nil, and Whitewater then leaves out
// the workloads, faults, and checks that need it.
type Client struct {
	// Get reads a key. It sets Found and Value.
	Get func(ctx context.Context, t Target, key string) (Result, error)
	// Put writes a key.
	Put func(ctx context.Context, t Target, key, value string) (Result, error)
	// Delete deletes a key, and sets Found if the key existed. Leave it nil if the store doesn't say that.
	Delete func(ctx context.Context, t Target, key string) (Result, error)
	// CAS writes a key if it exists and has the expected value, and then sets Swapped. A key with another value is not an error.
	CAS func(ctx context.Context, t Target, key, expected, value string) (Result, error)
	// Append adds an element to the end of a list, which is empty at first. An element is a number, and lists have keys of their own.
	Append func(ctx context.Context, t Target, key, element string) (Result, error)
	// GetList returns the elements of a list in order. Its Result only needs revisions, if the store has them. Set both Append and GetList,
	// or neither.
	GetList func(ctx context.Context, t Target, key string) ([]string, Result, error)
	// ExactlyOnce says that Put, Delete, CAS, and Append send the numbers of SessionOf to the store. If the target file promises exactly-once,
	// a write with an unknown outcome is then retried with the same numbers, at any member.
	ExactlyOnce bool
	// GetLocal reads a key from the member's own state, without asking the leader. Whitewater calls it at the end of a run, to find a
	// follower with wrong data.
	GetLocal func(ctx context.Context, t Target, key string) (Result, error)
	// Watch calls deliver for each change from a revision on, in order, until the context ends or the stream breaks. It may leave out keys
	// that don't begin with the prefix. The store must keep all changes of a run, and writes must set Result.Revision.
	Watch func(ctx context.Context, t Target, prefix string, from int64, deliver func(Event)) error

	// Ready returns nil if the member is ready for Setup or, without Setup, for requests. By default, a member is ready when it accepts
	// connections.
	Ready func(ctx context.Context, t Target) error
	// Setup prepares the cluster, for example by creating a table. It is called for the first member when all are ready, and again until it
	// succeeds. It must also succeed if the cluster is already prepared.
	Setup func(ctx context.Context, t Target) error
	// Status returns what the member itself knows, without asking the leader. It is called five times a second, and has half a second.
	Status func(ctx context.Context, t Target) (Status, error)

	// RemoveMember removes a member from the cluster. The target is the leader, which may be that member. The call is repeated after an
	// error, so it must succeed if the member is already gone.
	RemoveMember func(ctx context.Context, t Target, m Member) error
	// AddMember adds a member that was removed and has been started again without its data. It returns when the member votes. The target is
	// the leader. The call is repeated after an error, so it must succeed if the member has already been added.
	AddMember func(ctx context.Context, t Target, m Member) error
	// TransferLeadership asks the target, which is the leader, to make another member the leader.
	TransferLeadership func(ctx context.Context, t Target, to Member) error
	// Maintenance has requests that operators send to a healthy member, by name, such as "snapshot". They must not change any key. Each
	// returns when it is done, with a few words on what it did for the report.
	Maintenance map[string]func(ctx context.Context, t Target) (string, error)
}

// Target is the member that a process sends its requests to. It stays the same for the life of the process.
type Target struct {
	Node     string `json:"node"`     // "n1"
	Endpoint string `json:"endpoint"` // of its port for clients: "127.0.0.1:41234"
	URL      string `json:"url"`      // "http://127.0.0.1:41234"
	// Members has the endpoints of all members by name, for stores in which only the leader answers.
	Members map[string]string `json:"members"`
	// Addresses has the names of the members by their own addresses, as they appear in redirects.
	Addresses map[string]string `json:"addresses"`
	// Level is the one of the target file's levels to use; "" = the file has none.
	Level string `json:"level"`
	// Ports has the addresses of all of the member's ports, by their names in the target file. Settings has the values of the target file's
	// settings in this run. Both are only set for Ready, Setup, Status, and the requests of operators.
	Ports    map[string]string `json:"ports"`
	Settings map[string]string `json:"settings"`
	// TLS is nil unless the member uses TLS. The function HTTP doesn't use it.
	TLS *TLSFiles `json:"tls"`
	// User and Password are the login for a store that is already running. Don't print the password, because standard error is stored.
	User     string `json:"user"`
	Password string `json:"password"`
	// Timeout is how long an operation may take. Its context ends shortly before that.
	Timeout time.Duration `json:"-"`
}

// Session has the numbers by which a store recognizes a write that it has seen before.
type Session struct {
	Client   int64 // sends one write at a time
	Sequence int64 // counts that client's writes, from 1
}

type sessionKey struct{}

// SessionOf returns the numbers of the write that has this context. They are zero unless Client.ExactlyOnce is set.
func SessionOf(ctx context.Context) Session {
	session, _ := ctx.Value(sessionKey{}).(Session)
	return session
}

// TLSFiles are the paths of PEM files. An empty path means the system's authorities, or no client certificate.
type TLSFiles struct {
	CA   string `json:"cacert"`
	Cert string `json:"cert"`
	Key  string `json:"key"`
	// SkipVerify says that the client shouldn't verify the member's certificate.
	SkipVerify bool `json:"insecure_skip_tls_verify"`
}

// Result is the answer to an operation.
type Result struct {
	Found   bool   // the key existed
	Value   string // that was read
	Swapped bool   // CAS wrote the key
	Aborted bool   // a CAS by version wrote nothing, which doesn't show that the key has another value

	// Revision is for stores that number their changes: the number of a write, or of the store's last change when it answered anything else.
	// Modified is the number of the last change of the key that was read. Both are optional. A CAS that didn't swap may only set Revision if
	// it also sets the other fields as Get does.
	Revision, Modified int64

	// By is the name of the member that answered, such as "n3". It is optional, because Whitewater sees which of Target.Members was asked.
	// Set it if a member passes requests on and says to whom, or if the client asks several members at once.
	By string
}

// Event is a change of a key. The value of a list is all of its elements, each followed by a space.
type Event struct {
	Key, Value string
	Deleted    bool
	Revision   int64
}

// Status is what a member knows about itself. Leave out what the store doesn't report, and do that for all members alike.
type Status struct {
	// Leader is the name of the leader that the member knows, such as "n2"; "" = none. If members only know whether they lead, the leader
	// returns Target.Node, and the others return "".
	Leader string
	// NoLeaders says that the store doesn't report which member leads.
	NoLeaders bool
	Term      uint64
	// Applied is the index of the last log entry that the member has applied.
	Applied uint64
	// Hash is a hash of the member's data after exactly that entry, so the store must take both under one lock.
	Hash string
	// Revision is the number of the last change that the member has applied.
	Revision int64
	// Members has the names of the cluster's members, as this one knows them.
	Members []string
}

// Member is a member that is added, removed, or made the leader.
type Member struct {
	Name   string `json:"name"`   // "n2", which is {id} in the target file
	Number int    `json:"number"` // 2
	// Serial is {serial} in the target file: a number that changes when the member joins again without its data.
	Serial int `json:"serial,omitempty"`
	// Addresses are those at which it listens, by the names of the ports: {address.PORT} in the target file.
	Addresses map[string]string `json:"addresses"`
	// Learner asks AddMember to let the member catch up before it votes, if the store can do that.
	Learner bool `json:"learner,omitempty"`
}

// Failed marks an error after which the request has not taken effect and never will, such as a refusal by a member that isn't the leader.
// A timeout is never such an error. Failed(nil) is nil.
func Failed(err error) error {
	if err == nil {
		return nil
	}
	return failure{err}
}

type failure struct{ error }

func (f failure) Unwrap() error { return f.error }
