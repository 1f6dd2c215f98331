package member

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

// fillBatchBytes is how much one transaction writes, and so about what WriteFill keeps in memory.
const fillBatchBytes = 32 << 20

// WriteFill writes a snapshot without a checksum, which every release from 3.4 on can restore. All objects were written in turn, some
// times over, with random values of the sizes. progress is told how many writes are done, of how many.
func WriteFill(ctx context.Context, path string, objects, versions int64, sizes []int64, progress func(done, of int64)) error {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true, NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return err
	}
	err = db.Update(func(tx *bbolt.Tx) (err error) {
		for _, name := range []string{"key", "meta", "lease", "alarm", "cluster", "members", "members_removed", "auth", "authUsers", "authRoles"} {
			_, wrong := tx.CreateBucket([]byte(name))
			err = errors.Join(err, wrong)
		}
		return err
	})
	random := rand.NewChaCha8([32]byte{})
	var done, used int64
	for all := objects * versions; done < all && err == nil; err = errors.Join(err, ctx.Err()) {
		err = db.Update(func(tx *bbolt.Tx) error {
			bucket := tx.Bucket([]byte("key"))
			bucket.FillPercent = 0.9 // as etcd does
			for written := 0; written < fillBatchBytes && done < all; done++ {
				object := done % objects
				kv := &mvccpb.KeyValue{
					Key: fmt.Appendf(nil, "/registry/fill/%010d", object), Value: make([]byte, sizes[object%int64(len(sizes))]),
					CreateRevision: 2 + object, ModRevision: 2 + done, Version: 1 + done/objects,
				}
				random.Read(kv.Value) // never fails
				data, err := proto.Marshal(kv)
				if err != nil {
					return err
				}
				key := binary.BigEndian.AppendUint64(append(binary.BigEndian.AppendUint64(nil, uint64(kv.ModRevision)), '_'), 0)
				if err := bucket.Put(key, data); err != nil {
					return err
				}
				written += len(data)
			}
			return nil
		})
		progress(done, all)
	}
	err = errors.Join(err, db.View(func(tx *bbolt.Tx) error { used = tx.Size(); return nil }), db.Sync(), db.Close())
	if err != nil {
		return err
	}
	return os.Truncate(path, used) // bbolt makes the file longer than it needs
}
