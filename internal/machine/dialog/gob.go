package dialog

import (
	"bytes"
	"encoding/gob"
	"fmt"
)

// Codec encodes the messages of one end of a dialog, and decodes those of the other end. Package gob describes a type only in its first
// message, so the other end's Codec must get every message, in order. The zero value is ready for use. It is for one caller at a time.
type Codec struct {
	sent, received bytes.Buffer
	encoder        *gob.Encoder
	decoder        *gob.Decoder
}

// Encode returns a value as a question or an answer. Its type must be one that package gob can encode.
func (c *Codec) Encode(message any) []byte {
	if c.encoder == nil {
		c.encoder = gob.NewEncoder(&c.sent)
	}
	c.sent = bytes.Buffer{} // the caller keeps the previous message
	if err := c.encoder.Encode(message); err != nil {
		panic(fmt.Sprintf("dialog: %T can always be encoded: %v", message, err))
	}
	return c.sent.Bytes()
}

// Decode is the inverse of the other end's Encode.
func (c *Codec) Decode(data []byte, message any) error {
	if c.decoder == nil {
		c.decoder = gob.NewDecoder(&c.received)
	}
	c.received = *bytes.NewBuffer(data)
	return c.decoder.Decode(message)
}
