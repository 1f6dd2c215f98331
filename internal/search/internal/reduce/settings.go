package reduce

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/search/ddmin"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// The file systems that a scenario can name.
const Ext4, XFS, POSIX = string(durable.Ext4), string(durable.XFS), string(durable.POSIX)

// InvolvesDisks reports whether the file system can matter for a symptom. A kill leaves the same files on all of them.
func InvolvesDisks(s *symptom.Symptom) bool {
	return s.Met(symptom.PowerFailure) || s.Met(symptom.DiskErrors)
}

// useCommonFileSystem moves the case to ext4, or else to XFS.
func (r *Reducer) useCommonFileSystem() {
	if r.Best.Symptom == nil || !InvolvesDisks(r.Best.Symptom) {
		return
	}
	for _, name := range []string{Ext4, XFS} {
		c := r.Best.clone()
		c.Target.FileSystem = name
		if r.Best.Target.FileSystem == name || r.try(c) {
			return
		}
	}
}

// resetSettings removes as many settings as the failure allows.
func (r *Reducer) resetSettings() {
	all := settings.Changed(r.Best.Target, &r.Profile)
	try := func(kept []settings.Setting) (failed, more bool) {
		c := r.Best.clone()
		for _, setting := range all {
			if !hasSetting(kept, setting.Name) {
				setting.Reset(&c.Target)
			}
		}
		return r.try(c), r.more()
	}
	if len(all) > 1 { // most bugs need none
		failed, _ := try(nil)
		if failed {
			return
		}
	}
	if hasSetting(ddmin.Sweep(all, try), settings.ElectionTimeout) {
		r.tryEdit(func(c *Case) bool { return c.slowDown(r.Profile.Election) })
	}
}

func hasSetting(all []settings.Setting, name string) bool {
	return slices.ContainsFunc(all, func(s settings.Setting) bool { return s.Name == name })
}

// slowDown gives a case the default election timeout, and stretches all its times to match. A short timeout often only saves time.
func (c *Case) slowDown(usual time.Duration) bool {
	t, l, timing := &c.Target, &c.Load, c.Timing
	fixedTimes := c.Form().Literal || len(l.Stages)+len(l.Mixes)+len(timing.Holds) > 0 || timing.Branch.At+timing.Crash.At > 0
	if t.Election == 0 || t.Election >= usual || fixedTimes {
		return false
	}
	factor := float64(usual) / float64(t.Election)
	times := []*time.Duration{&l.Duration, &l.Timeout, &c.Faults.Overtime, &c.Rest}
	for i := range c.Steps {
		times = append(times, &c.Steps[i].At, &c.Steps[i].For)
	}
	for _, d := range times {
		*d = time.Duration(float64(*d) * factor).Truncate(time.Millisecond)
	}
	t.Election, t.Heartbeat = 0, 0
	if l.Rate > 0 {
		l.Rate = units.Rate(max(1, int(float64(l.Rate)/factor)))
	}
	return true
}
