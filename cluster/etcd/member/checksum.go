package member

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/whitewater-kv/whitewater/history"
)

// HasChecksum reports whether the file ends with a checksum, by the rule that etcdutl uses. A snapshot has one, and a copy of a member's
// database doesn't.
func (d Database) HasChecksum() bool { return d.Bytes%512 == sha256.Size }

// CheckIntegrity returns an error unless the file that d describes is a snapshot whose checksum matches, or a database of whole pages.
func (d Database) CheckIntegrity(path string) error {
	if !d.HasChecksum() {
		if extra := d.Bytes % d.pageBytes; extra != 0 {
			return fmt.Errorf("it is damaged, and etcdutl would reject it: %d bytes follow its last page, where a snapshot has a checksum of %d bytes",
				extra, sha256.Size)
		}
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.CopyN(sum, file, d.Bytes-sha256.Size); err != nil {
		return err
	}
	stated := make([]byte, sha256.Size)
	if _, err := io.ReadFull(file, stated); err != nil {
		return err
	}
	if !bytes.Equal(stated, sum.Sum(nil)) {
		return errors.New("it is damaged, and etcdutl would reject it: its checksum doesn't match")
	}
	return nil
}

// ReadBackup examines a snapshot as a member sends it: a database, and then its checksum.
func ReadBackup(snapshot []byte) history.Backup {
	database := snapshot[:max(0, len(snapshot)-sha256.Size)]
	if sum := sha256.Sum256(database); !bytes.Equal(sum[:], snapshot[len(database):]) {
		return history.Backup{Damage: "its checksum doesn't match"}
	}
	content, err := readDatabase(bytes.NewReader(database), true)
	if err != nil {
		return history.Backup{Damage: err.Error()}
	}
	return history.Backup{Revision: content.Revision}
}
