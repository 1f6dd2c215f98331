package member

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/whitewater-kv/whitewater/history"
)

// readDatabase returns what a database contains, by its own numbers. With all, it also looks at every pair. Damage is an error.
func readDatabase(file io.ReaderAt, all bool) (content history.SavedDatabase, err error) {
	b, err := openBolt(file)
	if err != nil {
		return content, err
	}
	return content, b.walkFrom(b.root, func(bucket pair) error {
		name := string(bucket.key)
		if !all && name != "meta" && name != "key" {
			return nil
		}
		page, err := b.bucket(bucket.value)
		if err == nil && name == "key" && !all {
			var last []byte
			last, err = b.last(page)
			content.Revision = max(content.Revision, revision(last))
		} else if err == nil {
			err = b.walk(page, func(p pair) error { note(&content, name, p); return nil })
		}
		if err != nil {
			return fmt.Errorf("bucket %s: %w", name, err)
		}
		return nil
	})
}

// note takes what a pair says about the database. The last change may have been a deletion that was compacted, so the revisions of
// compactions count, too.
func note(content *history.SavedDatabase, bucket string, p pair) {
	switch name := string(p.key); {
	case bucket == "key":
		content.Revision = max(content.Revision, revision(p.key))
	case bucket == "meta" && name == "consistent_index" && len(p.value) == 8:
		content.Index = binary.BigEndian.Uint64(p.value)
	case bucket == "meta" && (name == "scheduledCompactRev" || name == "finishedCompactRev"):
		content.Revision = max(content.Revision, revision(p.value))
	}
}

// revision reads the revision at the start of a key of the bucket with all changes.
func revision(key []byte) int64 {
	if len(key) < 8 {
		return 0
	}
	return int64(binary.BigEndian.Uint64(key))
}
