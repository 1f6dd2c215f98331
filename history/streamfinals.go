package history

import "context"

// EachFinal gives the final reads to each, without reading what came before them. They must not be changed.
func (s *Stream) EachFinal(ctx context.Context, each func(*Op)) error {
	onlyFinal := func(op *Op) {
		if op.Stage == Final {
			each(op)
		}
	}
	if s.file == nil {
		return s.EachOp(ctx, onlyFinal)
	}
	if s.file.firstFinal == Forever {
		return nil
	}
	earlier, err := s.opsBeforeFinals(ctx)
	if err != nil {
		return err
	}
	return s.readFile(ctx, selection{since: s.file.firstFinal}, func(p *Piece) error {
		for _, op := range p.Ops {
			op.ID += earlier
			onlyFinal(op)
		}
		return nil
	})
}

// opsBeforeFinals returns the number of operations that were called before the first final read. It only reads the sections that may have
// both earlier and later ones.
func (s *Stream) opsBeforeFinals(ctx context.Context) (int, error) {
	f, later := s.file, 0
	for _, op := range f.unanswered {
		if op.Call >= f.firstFinal {
			later++
		}
	}
	for _, section := range f.sections {
		if section.earliest >= f.firstFinal {
			later += section.ops
		}
		if section.earliest >= f.firstFinal || section.latest < f.firstFinal {
			continue
		}
		_, err := f.blocks(ctx, section.lineRange, 1, f.wanting(f.filter(selection{})), (*block).parse, func(b *block) error {
			for _, r := range b.records {
				if r.Return != nil && r.Return.Call >= f.firstFinal {
					later++
				}
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return s.Ops - later, nil
}
