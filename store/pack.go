package store

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/zstd"
)

// Pack creates a compressed file in the run's folder. It is written as it goes, so it may be larger than memory. If the harness is killed,
// only the last part is missing.
func (r *Run) Pack(name string) (io.WriteCloser, error) {
	if err := r.inside(name); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(r.File(name), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return nil, err
	}
	encoder, err := zstd.NewWriter(f, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest))
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &packedFile{encoder, f}, nil
}

// packedFile is a file that is being compressed.
type packedFile struct {
	*zstd.Encoder
	file *os.File
}

func (p *packedFile) Close() error {
	if err := errors.Join(p.Encoder.Close(), p.file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", p.file.Name(), err)
	}
	return nil
}

// Unpack opens a file that Pack created.
func (r *Run) Unpack(name string) (io.ReadCloser, error) {
	if err := r.inside(name); err != nil {
		return nil, err
	}
	f, err := os.Open(r.File(name))
	if err != nil {
		return nil, err
	}
	decoder, err := newUnpacker(f)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &unpacked{Reader: decoder, file: f, release: decoder.Close}, nil
}
