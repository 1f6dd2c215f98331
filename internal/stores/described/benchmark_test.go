//go:build unix

package described_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// bodyVariable makes the benchmark act as the server, which responds with its value.
const bodyVariable = "WHITEWATER_BENCH_BODY"

// BenchmarkHTTPRead measures the client's CPU time for a whole request. A fast path must save at least 5 % of it.
func BenchmarkHTTPRead(b *testing.B) {
	if body := os.Getenv(bodyVariable); body != "" {
		answerAll(b, body)
		return
	}
	const value = "a-value-of-the-usual-size.17.4711"
	for _, c := range []struct{ name, read, body string }{
		{"plain", "GET /{key}", value},
		{"json", "{ send: 'GET /{key}', value: node.value }", `{"action":"get","node":{"key":"/k1","value":"` + value + `","modifiedIndex":4711}}`},
	} {
		b.Run(c.name, func(b *testing.B) {
			client := open(b, "api: http\nwrite: PUT /{key} {value}\nread: "+c.read, startServer(b, c.body))
			before := cpuNanoseconds()
			for b.Loop() {
				result := client.Do(b.Context(), history.Request{Kind: history.Get, Key: "k1"})
				if len(result.KVs) != 1 || result.KVs[0].Value != value {
					b.Fatalf("got %+v", result)
				}
			}
			b.ReportMetric(float64(cpuNanoseconds()-before)/float64(b.N), "cpu-ns/op")
		})
	}
}

// startServer runs the server in a process of its own, so that its CPU time isn't counted.
func startServer(b *testing.B, body string) net.Listener {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		b.Fatal(err)
	}
	defer listener.Close()
	socket, err := listener.File()
	if err != nil {
		b.Fatal(err)
	}
	defer socket.Close()
	server := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkHTTPRead$")
	server.Env, server.Stdin = append(os.Environ(), bodyVariable+"="+body), socket
	if err := server.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { server.Wait() })
	return listener
}

// answerAll responds to each request on one connection to the socket on standard input. Requests must have no body.
func answerAll(b *testing.B, body string) {
	const head = "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nDate: Mon, 02 Jan 2006 15:04:05 GMT\r\nContent-Length: %d\r\n\r\n"
	response := fmt.Sprintf(head, len(body)) + body
	server, err := net.FileListener(os.Stdin)
	if err != nil {
		b.Fatal(err)
	}
	conn, err := server.Accept()
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if len(lines.Bytes()) == 0 {
			io.WriteString(conn, response)
		}
	}
}

func cpuNanoseconds() int64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // it can't fail with these arguments
	return usage.Utime.Nano() + usage.Stime.Nano()
}
