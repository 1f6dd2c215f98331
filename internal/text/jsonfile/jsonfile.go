// Package jsonfile keeps values in files of JSON.
package jsonfile

import (
	"encoding/json"
	"os"
)

// Read decodes a file into a value. The error of a missing file is fs.ErrNotExist.
func Read(path string, into any) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}

// Write encodes a value with indentation and a final line break, and has save write the file.
func Write(save func(name string, data []byte) error, name string, value any) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return save(name, append(data, '\n'))
}
