package target

import (
	"errors"
	"os"
	"path"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// changesName is the file in a member's directory that says which of its writes power cuts can't replay. The evidence of that doesn't
// outlast the cluster.
const changesName = "written-outside-volumes"

// notedStray returns the text of that file.
func notedStray(member string) string {
	text, _ := os.ReadFile(filepath.Join(member, changesName)) // most members have no such file
	return string(text)
}

// guardSecrets keeps the secrets out of what is quoted from a member, and has its files removed if the run is killed.
func (r *system) guardSecrets(m *members.Member) error {
	if len(r.redactor) > 0 {
		m.Redact = r.redactor.Redact
	}
	return r.ownFiles(cluster.PrivateFiles, m)
}

// maskWrites keeps the secrets out of the record of the members' writes.
func (r *system) maskWrites() {
	if r.spec.Written == nil {
		return
	}
	record, mask := r.spec.Written, secrets.Values(r.AllSecrets()).Masker()
	r.spec.Written = func(op writelog.Op) {
		if masked, name := mask(op.Data); masked != nil {
			op.Data = masked
			r.masked.Store(&name)
		}
		record(op)
	}
}

// removeSecrets removes or masks all that may have secrets, after a member has ended and its log is redacted.
func (r *system) removeSecrets(p *prober) error {
	var errs []error
	dir, stray := p.member.Dir, ""
	if p.build().placement != nil {
		stray = p.build().placement.Stray()
		errs = append(errs, container.RemoveStates(dir))
	}
	if name := r.masked.Load(); name != nil {
		stray = "the value of " + *name + " looks like a secret, so it is masked in the write log"
		if p.build().placement != nil {
			stray += "; if it isn't one, put it into the Compose file"
		}
	}
	errs = append(errs, secrets.Values(r.AllSecrets()).MaskFiles(dir))
	if stray != "" {
		errs = append(errs, os.WriteFile(filepath.Join(dir, changesName), []byte(r.redactor.Redact(stray)), 0o644))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return r.ownFiles(secrets.Redacted, p.member)
}

// ownFiles tells whitewater cleanup about the files of a member that may have secrets.
func (r *system) ownFiles(kind string, m *members.Member) error {
	switch {
	case r.spec.Own == nil:
	case len(r.redactor) > 0:
		return r.spec.Own(kind, path.Join("nodes", m.Name))
	case r.Compose != nil:
		return r.spec.Own(kind, path.Join("nodes", m.Name, container.StateDir))
	}
	return nil
}
