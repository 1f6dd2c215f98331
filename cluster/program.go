package cluster

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
)

// The requests that a client program may support besides operations, by their names in its greeting. docs/CLIENTS.md describes them.
const (
	AskReady     = "ready"
	AskSetup     = "setup"
	AskStatus    = "status"
	AskLocalRead = "local-read"
	AskReadList  = "read-list"
	AskWatch     = "watch"
	AskRemove    = "remove-member"
	AskAdd       = "add-member"
	AskTransfer  = "transfer-leadership"
	AskMaintain  = "maintain:" // followed by a name
)

// Program is the client program of a run, for a driver that has no client of its own.
type Program struct {
	Supports []string
	// EndpointOnly says that its clients never use Way.Members, so the driver needn't open links to the other members.
	EndpointOnly bool
	// Open starts a process of the program for one member. The process isn't the driver's to end.
	Open func(context.Context, history.NodeID, Way) (Asker, error)
	// Dial starts a process for operations that aren't part of the history. The driver closes it.
	Dial func(context.Context, history.NodeID, Way) (Client, error)
}

// Asker sends a request to a client program. The error is the program's, or says that it didn't answer.
type Asker func(context.Context, Question) (Reply, error)

// Question is a request that isn't an operation.
type Question struct {
	F      string   `json:"f"`
	Member *Subject `json:"member,omitempty"`
}

// Subject is the member that a Question is about.
type Subject struct {
	Name      history.NodeID    `json:"name"`
	Number    int               `json:"number"`
	Serial    int               `json:"serial,omitempty"` // no earlier member has had it
	Addresses map[string]string `json:"addresses"`        // by the names of its ports
	Learner   bool              `json:"learner,omitempty"`
}

// Reply is the answer to a Question. Fields that the program left out are zero.
type Reply struct {
	Leader     history.NodeID   `json:"-"`
	SaysLeader bool             `json:"-"` // the answer has the field, even if the member knows no leader
	Term       uint64           `json:"term"`
	Applied    uint64           `json:"applied"`
	Hash       string           `json:"hash"`
	Revision   int64            `json:"rev"`
	Members    []history.NodeID `json:"members"`
	Joining    bool             `json:"-"`   // the member doesn't vote yet
	Did        string           `json:"did"` // what a maintenance request has done

	// Unreadable and Problem are those of a history.Status.
	Unreadable []string `json:"-"`
	Problem    string   `json:"-"`
}

// Receipts says what a store has answered to the requests of faults, for stores where nothing else shows their effect.
type Receipts interface {
	// Maintained describes the last maintenance that Admin.Defragment had a member do.
	Maintained(history.NodeID) string
	// Removed describes how Upkeep.Remove has removed a member, whose process may go on. It is false if the member is part of the cluster.
	Removed(history.NodeID) (string, bool)
}
