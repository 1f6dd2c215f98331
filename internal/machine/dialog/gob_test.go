package dialog

import (
	"slices"
	"testing"
)

// Only the first message describes its type, and no message keeps anything of an earlier one.
func TestCodec(t *testing.T) {
	type message struct {
		Number int
		Text   string
	}
	var sender, receiver Codec
	sent := []message{{1, "one"}, {2, "two"}, {}}
	var encoded [][]byte
	for _, m := range sent {
		encoded = append(encoded, sender.Encode(m))
	}
	if len(encoded[1]) >= len(encoded[0]) {
		t.Errorf("the first message has %d bytes, and the second one %d", len(encoded[0]), len(encoded[1]))
	}
	received := make([]message, len(sent))
	for i, data := range encoded {
		if err := receiver.Decode(data, &received[i]); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(received, sent) {
		t.Errorf("got %v, want %v", received, sent)
	}
	if err := receiver.Decode(encoded[1][:3], new(message)); err == nil {
		t.Error("a truncated message was decoded")
	}
}
