package dialog

import (
	"bytes"
	"encoding/gob"
	"fmt"
)

// Encode returns a value as a question or an answer. Its type must be one that package gob can encode.
func Encode(message any) []byte {
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(message); err != nil {
		panic(fmt.Sprintf("dialog: %T can always be encoded: %v", message, err))
	}
	return data.Bytes()
}

// Decode is the inverse of Encode.
func Decode(data []byte, message any) error {
	return gob.NewDecoder(bytes.NewReader(data)).Decode(message)
}
