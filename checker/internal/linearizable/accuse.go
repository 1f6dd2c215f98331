package linearizable

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// accuse says why a reduced part has no order. It also returns the ID of the operation with the wrong response, if the history shows that.
func (l *linear) accuse(ctx context.Context, few *component.Part) (why string, accused []int) {
	differs, involved := component.Explain(ctx, few), few.Answered()
	if differs != "" && few.Due != component.None && !slices.Contains(involved, few.Due) { // such as a put under a lease that had ended
		involved = append(involved, few.Due)
	}
	wrong, reason := l.wrongResponse(ctx, few, involved)
	switch {
	case wrong == component.None && len(involved) == 2:
		return fmt.Sprintf("no ordering of the operations explains the responses to both %s and %s; the history doesn't show which one is wrong",
			l.h.Ops[involved[0]].Name(), l.h.Ops[involved[1]].Name()), nil
	case wrong == component.None || differs == "":
		return fmt.Sprintf("no ordering of these %s explains their responses", verdict.Count(len(few.Ops), "operation")), nil
	}
	op := &l.h.Ops[wrong]
	if op.Request.Kind == history.Append { // which was searched for as a compare-and-swap
		return fmt.Sprintf("no ordering of the operations explains the value that %s appended to", op.Name()), []int{op.ID}
	}
	if wrong == few.Due {
		reason = inStore.ReplaceAllString(differs, "")
	}
	return fmt.Sprintf("no ordering of the operations explains the response to %s: %s", op.Name(), reason), []int{op.ID}
}

// inStore is what the model's own store says beside a value.
var inStore = regexp.MustCompile(` \(create \d+, mod \d+, version \d+(, lease [0-9a-f]+)?\)`)

// wrongResponse picks one of the responses that contradict each other, or returns component.None.
//
// The place where the search got stuck proves nothing: after two concurrent writes, a stale read makes the next correct one look wrong.
// Neither does a majority, because a lagging member may answer most of the reads.
func (l *linear) wrongResponse(ctx context.Context, few *component.Part, involved []int) (wrong int, reason string) {
	if len(involved) == 1 {
		return involved[0], ""
	}
	contradicted := slices.DeleteFunc(slices.Clone(involved), func(id int) bool {
		return !slices.ContainsFunc(l.whole.Findings, func(f certificate.Finding) bool { return f.Op != nil && f.Op.ID == l.h.Ops[id].ID })
	})
	if len(contradicted) == 1 {
		return contradicted[0], "the revisions contradict it"
	}
	if len(involved) > fewOps {
		return component.None, ""
	}
	mayBeStale := slices.DeleteFunc(slices.Clone(involved), func(id int) bool {
		got, _ := component.Search(ctx, few.Backdated(id), component.Easy) // after an error, it can't be ruled out
		return got == component.Illegal
	})
	if len(mayBeStale) == 1 && ctx.Err() == nil {
		return mayBeStale[0], "it is older than the other responses"
	}
	return component.None, ""
}
