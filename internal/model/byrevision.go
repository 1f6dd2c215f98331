package model

// ByRevision finds a place in a list by a revision. Revisions mostly follow one another without gaps, so it keeps the places in pages. They
// are places plus one, so that zero means that there is none.
type ByRevision map[int64]*[pageSize]int32

const pageSize = 64

// At returns the place of a revision.
func (b ByRevision) At(rev int64) (place int, ok bool) {
	if page := b[rev/pageSize]; page != nil && rev > 0 {
		place = int(page[rev%pageSize])
	}
	return place - 1, place > 0
}

// Set records a place under a revision, which must be above zero.
func (b ByRevision) Set(rev int64, place int) {
	page := b[rev/pageSize]
	if page == nil {
		page = new([pageSize]int32)
		b[rev/pageSize] = page
	}
	page[rev%pageSize] = int32(place) + 1
}
