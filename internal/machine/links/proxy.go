package links

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// headBytes limits the size of a request's header.
const headBytes = 64 << 10

// ForwardProxy opens an HTTP forward proxy for one member, which gets it as HTTP_PROXY and HTTPS_PROXY. The listener
// identifies the member that connects. The proxy accepts CONNECT and requests with absolute URLs, one per connection,
// and asks for that with "Connection: close".
func (f *Fabric) ForwardProxy(src history.NodeID) (string, error) {
	addr, err := f.serve(src, f.forward)
	if err != nil {
		return "", err
	}
	return "http://" + addr, nil
}

// forward serves one connection of a forward proxy.
func (f *Fabric) forward(c *conn) {
	h, err := readHead(c.in, false)
	if err != nil {
		if !errors.Is(err, io.EOF) {
			refuse(c, http.StatusBadRequest, err)
		}
		return
	}
	f.mu.Lock()
	to, ok := f.hosts[h.host]
	f.mu.Unlock()
	if !ok {
		f.log.Debug("no such host behind the proxies", "from", c.src, "host", h.host)
		refuse(c, http.StatusBadGateway, fmt.Errorf("no member is known as %q", h.host))
		return
	}
	if err := f.connect(c, to, h.read); err != nil {
		f.log.Debug("link refused", "from", c.src, "to", to.node, "error", err)
		refuse(c, http.StatusBadGateway, err)
		return
	}
	if h.method != http.MethodConnect {
		f.exchange(c, ends{c.a, c.b, c.in}, h)
		return
	}
	if _, err := io.WriteString(c.a, "HTTP/1.1 200 Connection established\r\n\r\n"); err != nil {
		return
	}
	if f.Secrets == nil {
		f.splice(c, ends{c.a, c.b, c.in}, bytesOf(c.in), bytesOf(c.b))
		return
	}
	plain, err := f.Secrets.open(f.ctx, c, h.host)
	if err == nil {
		h, err = readHead(plain.in, true)
	}
	if err != nil {
		f.log.Debug("encrypted link failed", "from", c.src, "to", to.node, "error", err)
		return
	}
	f.exchange(c, plain, h)
}

// exchange passes on a request and its answer, with the messages in them.
func (f *Fabric) exchange(c *conn, e ends, h head) { f.splice(c, e, f.request(e, h), f.answer(e, h)) }

// refuse answers instead of a member. It reads and drops what the client still sends for a moment, because closing a
// connection with unread bytes could discard the answer.
func refuse(c *conn, code int, why error) {
	text := why.Error() + "\n"
	_, _ = fmt.Fprintf(c.a, "HTTP/1.1 %d %s\r\nContent-Type: text/plain\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s",
		code, http.StatusText(code), len(text), text)
	if half, ok := c.a.(*net.TCPConn); ok {
		_ = half.CloseWrite()
	}
	_ = c.a.SetDeadline(time.Now().Add(lastWords))
	_, _ = io.Copy(io.Discard, c.in)
}

// head is the start of a proxied request.
type head struct {
	method, host string
	uri          string // path and query; "" for CONNECT
	length       int64  // of the body, if it is given
	read         int    // number of bytes that the member sent
	forward      []byte // bytes to send to the destination instead; empty for CONNECT
}

// readHead reads up to the empty line. direct says that the request is for the member itself and not for a proxy. It keeps all header fields except those for this connection. The body follows
// unchanged, in any encoding.
func readHead(r *bufio.Reader, direct bool) (head, error) {
	line, err := readLine(r, headBytes)
	if err != nil {
		return head{}, err
	}
	h := head{read: len(line)}
	method, rest, _ := strings.Cut(strings.TrimRight(line, "\r\n"), " ")
	uri, version, ok := strings.Cut(rest, " ")
	if !ok || !strings.HasPrefix(version, "HTTP/1.") {
		return head{}, fmt.Errorf("%q is not the first line of an HTTP/1 request", line)
	}
	h.method, h.host = method, uri
	var out bytes.Buffer
	if method != http.MethodConnect {
		u, err := url.Parse(uri)
		if err != nil || !direct && (u.Scheme != "http" || u.Host == "") {
			return head{}, fmt.Errorf("%q is not an absolute http URL", uri)
		}
		h.host, h.uri = u.Host, u.RequestURI()
		fmt.Fprintf(&out, "%s %s %s\r\n", method, h.uri, version)
	}
	for {
		line, err := readLine(r, headBytes-h.read)
		if err != nil {
			return head{}, fmt.Errorf("read the headers of %s %s: %w", method, uri, err)
		}
		h.read += len(line)
		if strings.TrimRight(line, "\r\n") == "" {
			break
		}
		if name, value, _ := strings.Cut(line, ":"); strings.EqualFold(name, "content-length") {
			h.length, _ = strconv.ParseInt(strings.TrimSpace(value), 10, 64) // the member judges it
		}
		if !ofConnection(line) {
			out.WriteString(line)
		}
	}
	if method != http.MethodConnect {
		out.WriteString("Connection: close\r\n\r\n")
		h.forward = out.Bytes()
	}
	return h, nil
}

// readLine reads one line with its end, of at most limit bytes.
func readLine(r *bufio.Reader, limit int) (string, error) {
	var line []byte
	for {
		part, err := r.ReadSlice('\n')
		if line = append(line, part...); len(line) > limit {
			return "", fmt.Errorf("the request headers exceed %d bytes", headBytes)
		}
		switch {
		case err == nil:
			return string(line), nil
		case errors.Is(err, io.EOF) && len(line) > 0:
			return "", io.ErrUnexpectedEOF
		case !errors.Is(err, bufio.ErrBufferFull):
			return "", err
		}
	}
}

// ofConnection reports whether a header line is only for the proxy.
func ofConnection(line string) bool {
	name, _, _ := strings.Cut(line, ":")
	switch strings.ToLower(name) {
	case "connection", "proxy-connection", "keep-alive", "proxy-authorization", "upgrade":
		return true
	}
	return false
}
