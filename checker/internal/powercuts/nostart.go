package powercuts

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/crash"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
)

// exited returns the members that exited when they were started after a power cut.
func (p *powerCuts) exited(cut history.DiskStart) []history.Evidence {
	return slices.DeleteFunc(slices.Clone(p.disks), func(e history.Evidence) bool { return !started(e.Disk, cut).Ended })
}

// fileNoStart files a member that didn't start after a power cut. stuck says that no majority did.
func (p *powerCuts) fileNoStart(f *check.Findings, e history.Evidence, cut history.DiskStart, ops []history.Op, stuck bool) *verdict.Counterexample {
	var damage []string
	if i := slices.IndexFunc(e.Disk.Damage, func(x history.DiskDamage) bool { return x.At == cut.At }); i >= 0 {
		damage = append(damage, e.Disk.Damage[i].Why)
	}
	c := crashAt(started(e.Disk, cut))
	found := c.Finding(broken.NoStart, e.Node).Unless(!stuck && damage == nil, excuse.IntactDisk)
	if why := shortage.Behind(p.h, e.Node, &c); why != "" {
		found = found.Pleading(excuse.MachineRanOut, why)
	}
	why := fmt.Sprintf("%s exited with %s when it was started after a power cut at %s", e.Node, c.Quote(), p.h.When(cut.At))
	return f.Fail(found, why, ops, damage...).
		Show(check.LinesTable("the log of "+string(e.Node), c.Log[:min(len(c.Log), verdict.TableRows)]))
}

// crashAt returns the crash of a member that didn't start.
func crashAt(start history.DiskStart) crash.Crash {
	return crash.AtExit(history.Exit{At: start.At, Tail: start.LastLines()})
}
