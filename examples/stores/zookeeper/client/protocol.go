package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	opCreate  = 1
	opGetData = 4
	opSetData = 5
	opPing    = 11

	pingXid       = -2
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

type znode struct {
	exists  bool
	data    string
	version int32
}

func (c *client) create(ctx context.Context, path, data string) error {
	const aclEntries, allPermissions, persistent = 1, 31, 0
	body := record{}.text(path).text(data)
	body = body.int(aclEntries).int(allPermissions).text("world").text("anyone")
	_, err := c.call(ctx, opCreate, body.int(persistent))
	return err
}

func (c *client) setData(ctx context.Context, path, data string, version int32) error {
	_, err := c.call(ctx, opSetData, record{}.text(path).text(data).int(version))
	return err
}

func (c *client) getData(ctx context.Context, path string) (znode, error) {
	const noWatch = 0
	const lengthBytes, statBytes, versionOffset = 4, 68, 32 // the response is the data's length, the data, and a Stat
	body, err := c.call(ctx, opGetData, record{}.text(path).flag(noWatch))
	switch {
	case errors.Is(err, errNoNode):
		return znode{}, nil
	case err != nil:
		return znode{}, err
	case len(body) < lengthBytes+statBytes:
		return znode{}, errMalformed
	}
	stat := len(body) - statBytes
	return znode{exists: true, data: string(body[lengthBytes:stat]), version: body.intAt(stat + versionOffset)}, nil
}

// handshake opens a new session, and returns the timeout that the member has granted.
func handshake(conn io.ReadWriter) (time.Duration, error) {
	const protocolVersion, lastZxid, newSession, readOnly = 0, 0, 0, 0
	const timeoutOffset, minBytes = 4, 8 // the response begins with the protocol version and the timeout
	noPassword := string(make([]byte, 16))
	hello := record{}.int(protocolVersion).long(lastZxid).int(int32(sessionTimeout.Milliseconds()))
	hello = hello.long(newSession).text(noPassword).flag(readOnly)
	if err := writeFrame(conn, hello); err != nil {
		return 0, err
	}
	frame, err := readFrame(conn)
	switch {
	case err != nil:
		return 0, err
	case len(frame) < minBytes:
		return 0, errMalformed
	case frame.intAt(timeoutOffset) <= 0:
		return 0, errors.New("session refused")
	}
	return time.Duration(frame.intAt(timeoutOffset)) * time.Millisecond, nil
}

func writeRequest(conn io.Writer, r request) error {
	header := record{}.int(r.xid).int(r.op)
	return writeFrame(conn, append(header, r.body...))
}

// readResponse only returns an error if the connection is unusable. ZooKeeper's error code is part of the response.
func readResponse(conn io.Reader) (xid int32, r response, err error) {
	const codeOffset, headerBytes = 12, 16 // the header is the xid, a zxid, and an error code
	frame, err := readFrame(conn)
	if err != nil {
		return 0, response{}, err
	}
	if len(frame) < headerBytes {
		return 0, response{}, errMalformed
	}
	code := frame.intAt(codeOffset)
	r = response{body: frame[headerBytes:], err: errorsByCode[code]}
	if code != 0 && r.err == nil {
		r.err = fmt.Errorf("error code %d", code)
	}
	return frame.intAt(0), r, nil
}

// writeFrame writes a message with its length as a prefix.
func writeFrame(conn io.Writer, frame record) error {
	_, err := conn.Write(record{}.text(string(frame)))
	return err
}

func readFrame(conn io.Reader) (record, error) {
	var length uint32
	if err := binary.Read(conn, binary.BigEndian, &length); err != nil {
		return nil, err
	}
	if length > maxFrameBytes {
		return nil, errMalformed
	}
	frame := make(record, length)
	_, err := io.ReadFull(conn, frame)
	return frame, err
}

// record is a message in Jute, ZooKeeper's serialization format.
type record []byte

func (r record) flag(b byte) record     { return append(r, b) }
func (r record) int(n int32) record     { return binary.BigEndian.AppendUint32(r, uint32(n)) }
func (r record) long(n int64) record    { return binary.BigEndian.AppendUint64(r, uint64(n)) }
func (r record) text(s string) record   { return append(r.int(int32(len(s))), s...) }
func (r record) intAt(offset int) int32 { return int32(binary.BigEndian.Uint32(r[offset:])) }
