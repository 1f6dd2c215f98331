package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

func connectedPair() (client, server *net.TCPConn) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn), must(listener.Accept()).(*net.TCPConn)
}

func errnoOf(_ any, err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	return err
}

// useFullBuffers writes far more than any buffer holds. The writer must block, and nothing may be lost.
func useFullBuffers() {
	client, server := connectedPair()
	data := bytes.Repeat([]byte("0123456789abcdefg"), 1<<20)
	must(0, client.SetWriteBuffer(64<<10))
	must(0, client.SetWriteDeadline(time.Now().Add(300*time.Millisecond)))
	n, err := client.Write(data)
	fmt.Println("blocked", n < len(data), errors.Is(err, os.ErrDeadlineExceeded))
	must(0, client.SetWriteDeadline(time.Time{}))
	go func() {
		must(client.Write(data[n:]))
		must(0, client.CloseWrite())
	}()
	fmt.Println("arrived", bytes.Equal(must(io.ReadAll(server)), data))
	must(server.Write([]byte("!")))
	fmt.Println(client.Read(make([]byte, 8)))
}

func useResets() {
	buffer := make([]byte, 1)
	client, server := connectedPair()
	must(0, server.SetLinger(0))
	server.Close()
	fmt.Println("linger 0:", errnoOf(client.Read(buffer)), errnoOf(client.Read(buffer)), errnoOf(client.Write(buffer)))

	client, server = connectedPair()
	must(client.Write([]byte("unread")))
	must(server.Read(buffer))
	server.Close()
	fmt.Println("unread data:", errnoOf(client.Read(buffer)))

	client, server = connectedPair()
	server.Close()
	fmt.Println("closed:", errnoOf(client.Read(buffer)), errnoOf(client.Write(buffer)))
	var err error
	for err == nil {
		time.Sleep(10 * time.Millisecond)
		err = errnoOf(client.Write(buffer))
	}
	fmt.Println("later writes:", err)
	fmt.Println("nobody listens:", errnoOf(net.Dial("tcp", client.RemoteAddr().String())))
}
