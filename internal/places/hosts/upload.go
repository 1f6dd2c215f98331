package hosts

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// The lines by which a host asks for the program: as it is, or as a line with a number of bytes and then that many, compressed.
const (
	upload       = "whitewater: upload"
	uploadPacked = "whitewater: upload compressed"
)

// bootstrap returns a shell script that takes the program from its input, unless the host has it, and runs it. The shell stays, to
// remove the folder if the agent can't. In a folder that others can write to, only the user's own file is trusted. If the connection
// ends, the shell gets SIGPIPE when it writes, and it only removes the folder after signals that it traps.
func bootstrap(to cluster.Host, name, sum string, size int64) string {
	program := "$d/whitewater"
	if to.Keep {
		program = "$f/whitewater-" + sum
	}
	return fmt.Sprintf(`umask 077
f=%s
d="$f/%s"
trap 'rm -rf "$d"' EXIT
trap 'exit 1' HUP INT PIPE TERM
mkdir "$d" || { trap - EXIT; exit 1; }
p="%s"
if [ ! -x "$p" ] || [ ! -O "$p" ] || [ -L "$p" ]; then
  if command -v gzip >/dev/null; then
    echo "%s"
    read -r n && head -c "$n" | gzip -dc >"$d/upload"
  else
    echo "%s"
    head -c %d >"$d/upload"
  fi
  [ "$(wc -c <"$d/upload")" -eq %[6]d ] && chmod 700 "$d/upload" && mv "$d/upload" "$p" || exit 1
fi
%s="$d" "$p"
`, folder(to.Folder), name, program, uploadPacked, upload, size, variable)
}

func folder(given string) string {
	if given == "" {
		return `"${TMPDIR:-/tmp}"`
	}
	return escape.Shell(given)
}

func fingerprint(path string) (sum string, size int64, err error) {
	file, err := os.Open(path)
	if err != nil {
		return "", 0, err
	}
	defer file.Close()
	hash := sha256.New()
	size, err = io.Copy(hash, file)
	return hex.EncodeToString(hash.Sum(nil))[:16], size, err
}

// deliver writes the program as a host has asked for it.
func deliver(to io.Writer, program string, compressed bool) error {
	if !compressed {
		return copyTo(to, program)
	}
	data, err := packed()
	if err == nil {
		_, err = fmt.Fprintf(to, "%d\n%s", len(data), data)
	}
	return err
}

func copyTo(to io.Writer, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, file)
	return errors.Join(err, file.Close())
}

// packed is this program, compressed once for all hosts.
var packed = sync.OnceValues(func() ([]byte, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	var data bytes.Buffer
	z, err := gzip.NewWriterLevel(&data, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	err = errors.Join(copyTo(z, program), z.Close())
	return data.Bytes(), err
})
