package etcd

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
)

// damageFile damages a file in the data directory of a member that isn't running, and returns what it did.
func damageFile(dataDir string, d cluster.Damage) (string, error) {
	path, err := newest(dataDir, d.File)
	if err != nil {
		return "", err
	}
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	what, err := damage(file, d)
	return what, errors.Join(err, file.Close())
}

// newest returns the path of the file that a member reads first when it starts.
func newest(dataDir, file string) (string, error) {
	pattern := map[string]string{cluster.Log: "wal/*.wal", cluster.Snapshot: "snap/*.snap", cluster.Database: "snap/db"}[file]
	paths := glob.In(dataDir, "member/"+pattern)
	if len(paths) == 0 {
		return "", fmt.Errorf("there is no %s yet", file)
	}
	return paths[len(paths)-1], nil // their names are in order of time
}

// damage changes the second half of what is in a file, or the pages that describe a database.
func damage(file *os.File, d cluster.Damage) (string, error) {
	data, err := io.ReadAll(file)
	if err != nil {
		return "", err
	}
	used := len(bytes.TrimRight(data, "\x00")) // space is allocated in advance
	if used < 64 {
		return "", fmt.Errorf("%s is empty", filepath.Base(file.Name()))
	}
	rng := rand.New(rand.NewPCG(d.Seed, 4))
	places := []int{used/2 + rng.IntN(used/4)}
	if d.File == cluster.Database {
		page, err := member.PageBytes(file)
		if err != nil {
			return "", err
		}
		// Each of the first two pages describes the whole database.
		places = []int{16 + rng.IntN(64), page + 16 + rng.IntN(64)}
		used = 2 * page
	}
	name, from := filepath.Base(file.Name()), places[0]
	switch d.How {
	case cluster.Flip:
		for _, at := range places {
			if _, err := file.WriteAt([]byte{data[at] ^ 1<<rng.IntN(8)}, int64(at)); err != nil {
				return "", err
			}
		}
		return fmt.Sprintf("a bit of %s is flipped at %v", name, places), nil
	case cluster.Cut:
		return fmt.Sprintf("%s is truncated at byte %d", name, from), file.Truncate(int64(from))
	case cluster.Zeros:
		_, err := file.WriteAt(make([]byte, used-from), int64(from))
		return fmt.Sprintf("%s has zeros from byte %d to %d", name, from, used), err
	}
	return "", fmt.Errorf("unknown damage %q", d.How)
}
