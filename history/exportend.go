package history

import "errors"

// An export isn't in the order of events, so a part of it can look like a violation. Each export therefore announces that its last line
// will mark its end, in a way that older releases pass over.

// These comments are the first and the last line of an export in the text form.
const (
	ExportStart = "# start of export"
	ExportEnd   = "# end of export"
)

// exportStartJSONL is the Meta.Incomplete of the first line of an export in JSON lines, whose last line has the true Meta. Like the
// comments above, it is part of the format. It is a sentence, because older releases show it.
const exportStartJSONL = "the export is cut off, because its last line is missing; export the run again"

var errCutExport = errors.New(exportStartJSONL)

// checkExport returns an error if the last Meta of a journal is the first line of an export.
func (m *Meta) checkExport() error {
	if m.Incomplete == exportStartJSONL {
		return errCutExport
	}
	return nil
}
