package etcd

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// statusTimeout limits the wait for a member's status, which the member answers by itself.
const statusTimeout = time.Second

// status bypasses the links, so it also works for members that are cut off from clients.
func (s *system) status(ctx context.Context, id history.NodeID) (report history.Status) {
	defer func() { report.Node, report.At = id, s.spec.Since() }()
	n, ok := s.nodes[id]
	if !ok {
		return report
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	if !s.foreign {
		report.State = n.State()
	}
	if !s.foreign && report.State != "running" {
		return report
	}
	if s.reserved {
		header, _, err := s.probes[id].askIdentity(ctx)
		if err == nil && s.expect(id).check(header) == nil {
			report.Up, report.Member, report.Term, report.Revision = true, header.Member, header.Term, header.Revision
		}
		return report
	}
	_ = n.statuses.pass(ctx, func() error { return s.readStatus(ctx, id, &report) }) // after an error, the member isn't up
	return report
}

// readStatus asks a member for its status, and adds the response to a report.
func (s *system) readStatus(ctx context.Context, id history.NodeID, report *history.Status) error {
	response, err := maintenance(s.probes[id].conn).Status(ctx, "")
	if err != nil {
		return err
	}
	if err := s.expect(id).check(headerOf(response.Header)); err != nil {
		return err
	}
	report.Up = true
	report.Member = response.Header.GetMemberId()
	report.Leader = s.name(response.Leader)
	report.Term, report.Index, report.Applied = response.RaftTerm, response.RaftIndex, response.RaftAppliedIndex
	report.Revision, report.DBBytes, report.Errors = response.Header.GetRevision(), response.DbSize, response.Errors
	return nil
}

// name returns the node with the member ID, or "".
func (s *system) name(member uint64) history.NodeID {
	for id, n := range s.nodes {
		if member != 0 && n.member.Load() == member {
			return id
		}
	}
	return ""
}
