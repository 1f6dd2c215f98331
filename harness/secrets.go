package harness

import (
	"errors"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/store"
)

// foreignLogs are the patterns of the logs that can quote other programs, apart from those of members, which their driver redacts.
var foreignLogs = []string{clientsFolder + "/*.log", commandsFolder + "/*.log", clientLogFile, generatorsLog, logFile}

// guardLogs returns a function that redacts the logs of a run once they are closed. Until then, whitewater cleanup would remove the output
// of its client programs and commands.
func guardLogs(run *store.Run, redactor secrets.Redactor) (redact func() error, err error) {
	if len(redactor) == 0 {
		return func() error { return nil }, nil
	}
	declare := func(kind string) error {
		return errors.Join(run.Own(kind, clientsFolder), run.Own(kind, commandsFolder))
	}
	return func() error {
		var errs []error
		for _, pattern := range foreignLogs {
			for _, path := range glob.In(run.Path(), pattern) {
				errs = append(errs, procs.RewriteLog(path, redactor.Redact))
			}
		}
		if err := errors.Join(errs...); err != nil {
			return err
		}
		return declare(secrets.Redacted)
	}, declare(cluster.PrivateFiles)
}
