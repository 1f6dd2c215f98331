package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
)

const (
	opCreate  = 1
	opGetData = 4
	opSetData = 5

	anyVersion    = -1
	maxFrameBytes = 2 << 20
)

var (
	errNoNode     = errors.New("no such znode")
	errBadVersion = errors.New("the version has changed")
	errNodeExists = errors.New("the znode exists")
	errMalformed  = errors.New("malformed response")

	errorsByCode = map[int32]error{-101: errNoNode, -103: errBadVersion, -110: errNodeExists}
)

// session is a ZooKeeper session with one request at a time. It ends with its connection.
type session struct {
	conn net.Conn
	xid  int32 // of the last request
}

type znode struct {
	exists  bool
	data    string
	version int32
}

func (s *session) open() error {
	const protocolVersion, lastZxid, newSession, readOnly = 0, 0, 0, 0
	const timeoutMS = 600_000 // long, because the client sends no pings
	noPassword := string(make([]byte, 16))
	_, err := s.exchange(record{}.int(protocolVersion).long(lastZxid).int(timeoutMS).long(newSession).text(noPassword).flag(readOnly))
	return err
}

func (s *session) create(path, data string) error {
	const aclEntries, allPermissions, persistent = 1, 31, 0
	request := record{}.text(path).text(data)
	request = request.int(aclEntries).int(allPermissions).text("world").text("anyone")
	_, err := s.call(opCreate, request.int(persistent))
	return err
}

func (s *session) setData(path, data string, version int32) error {
	_, err := s.call(opSetData, record{}.text(path).text(data).int(version))
	return err
}

func (s *session) getData(path string) (znode, error) {
	const noWatch = 0
	const lengthBytes, statBytes, versionOffset = 4, 68, 32 // the response is the data's length, the data, and a Stat
	response, err := s.call(opGetData, record{}.text(path).flag(noWatch))
	switch {
	case errors.Is(err, errNoNode):
		return znode{}, nil
	case err != nil:
		return znode{}, err
	case len(response) < lengthBytes+statBytes:
		return znode{}, errMalformed
	}
	stat := len(response) - statBytes
	return znode{exists: true, data: string(response[lengthBytes:stat]), version: response.intAt(stat + versionOffset)}, nil
}

// call sends a request once, and returns the response without its header.
func (s *session) call(op int32, request record) (record, error) {
	const codeOffset, headerBytes = 12, 16 // the header is the xid, a zxid, and an error code
	s.xid++
	response, err := s.exchange(append(record{}.int(s.xid).int(op), request...))
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, errors.New("timeout")
	case err != nil: // its text has port numbers, which would keep reports from grouping it
		return nil, errors.New("connection lost")
	case len(response) < headerBytes || response.intAt(0) != s.xid:
		return nil, errMalformed
	}
	code := response.intAt(codeOffset)
	if code != 0 && errorsByCode[code] == nil {
		return nil, fmt.Errorf("error code %d", code)
	}
	return response[headerBytes:], errorsByCode[code]
}

// exchange writes one frame, and reads one. Each begins with its length.
func (s *session) exchange(request record) (record, error) {
	if _, err := s.conn.Write(record{}.text(string(request))); err != nil {
		return nil, err
	}
	var length uint32
	if err := binary.Read(s.conn, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	if length > maxFrameBytes {
		return nil, errMalformed
	}
	response := make(record, length)
	_, err := io.ReadFull(s.conn, response)
	return response, err
}

// record is a message in Jute, ZooKeeper's serialization format.
type record []byte

func (r record) flag(b byte) record     { return append(r, b) }
func (r record) int(n int32) record     { return binary.BigEndian.AppendUint32(r, uint32(n)) }
func (r record) long(n int64) record    { return binary.BigEndian.AppendUint64(r, uint64(n)) }
func (r record) text(s string) record   { return append(r.int(int32(len(s))), s...) }
func (r record) intAt(offset int) int32 { return int32(binary.BigEndian.Uint32(r[offset:])) }
