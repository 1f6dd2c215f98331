package members

import (
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// redacted returns lines of the member's log without their secrets.
func (m *Member) redacted(lines []string) []string {
	if m.Redact == nil {
		return lines
	}
	for i := range lines {
		lines[i] = m.Redact(lines[i])
	}
	return lines
}

// redactLog removes the secrets from the log of a member that has ended. If that fails, it removes the log.
func (m *Member) redactLog() error {
	if m.Redact == nil {
		return nil
	}
	return procs.RewriteLog(filepath.Join(m.Dir, m.Log), m.Redact)
}
