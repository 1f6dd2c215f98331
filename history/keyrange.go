package history

// InRange reports whether a key lies in a range, as etcd reads one: an empty end means the single key start, and an end of
// "\x00" means every key from start on.
func InRange(key, start, end string) bool {
	switch end {
	case "":
		return key == start
	case "\x00":
		return key >= start
	}
	return key >= start && key < end
}

// Covers reports whether the key lies in the request's range.
func (r *Request) Covers(key string) bool { return InRange(key, r.Key, r.End) }

// PrefixEnd returns the end of the range of all keys that begin with a prefix.
func PrefixEnd(prefix string) string {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] < 0xff {
			return prefix[:i] + string([]byte{prefix[i] + 1})
		}
	}
	return "\x00"
}
