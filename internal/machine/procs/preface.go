package procs

import (
	"errors"
	"os"
)

// AppendToLog adds a text of Whitewater's own to a log that no process is writing. It does nothing for an empty text.
func AppendToLog(path, text string) error {
	if text == "" {
		return nil
	}
	log, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = log.WriteString(text)
	return errors.Join(err, log.Close())
}
