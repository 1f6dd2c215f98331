// Package dialog asks a child process questions over its input and output, one after the other.
package dialog

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// longest limits a message, so that a damaged length doesn't fill the memory.
const longest = 1 << 30

// Partner is a child process that answers.
type Partner struct {
	*procs.Process
	in, out *os.File

	asking sync.Mutex // one question at a time
	answer *bufio.Reader
	broken error // why it can't be asked any more
}

// Start starts a process that calls Serve. It ends when its input does, and so with this process.
func Start(c procs.Command) (*Partner, error) {
	process, in, out, err := procs.StartWithPipes(c)
	if err != nil {
		return nil, err
	}
	return &Partner{Process: process, in: in, out: out, answer: bufio.NewReaderSize(out, 1<<16)}, nil
}

// Ask sends a question and returns the answer. When ctx ends before that, the process is killed, because nothing else can be asked.
func (p *Partner) Ask(ctx context.Context, question []byte) ([]byte, error) {
	p.asking.Lock()
	defer p.asking.Unlock()
	if p.broken != nil {
		return nil, p.broken
	}
	unhook := context.AfterFunc(ctx, func() { _ = p.Process.Kill(context.WithoutCancel(ctx)) })
	answer, err := p.exchange(question)
	if unhook() && err == nil {
		return answer, nil
	}
	p.broken = p.reason(ctx)
	return nil, p.broken
}

func (p *Partner) exchange(question []byte) ([]byte, error) {
	if err := send(p.in, question); err != nil {
		return nil, err
	}
	return receive(p.answer)
}

// reason is why there was no answer.
func (p *Partner) reason(ctx context.Context) error {
	_ = p.Process.Kill(context.WithoutCancel(ctx)) // usually it has ended
	if err := context.Cause(ctx); err != nil {
		return err
	}
	exit, _ := p.Process.Exit()
	why := exit.Status
	if said := p.Process.Tail(3); len(said) > 0 {
		why += ": " + strings.Join(said, " | ")
	}
	return fmt.Errorf("its process ended: %s", why)
}

// Close ends the process.
func (p *Partner) Close() error {
	err := p.Process.Kill(context.Background())
	p.asking.Lock()
	defer p.asking.Unlock()
	return errors.Join(err, p.in.Close(), p.out.Close())
}

// Serve answers questions until the input ends.
func Serve(in io.Reader, out io.Writer, answer func(question []byte) []byte) error {
	questions := bufio.NewReaderSize(in, 1<<16)
	for {
		question, err := receive(questions)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := send(out, answer(question)); err != nil {
			return err
		}
	}
}

func send(to io.Writer, message []byte) error {
	_, err := to.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(message))), message...))
	return err
}

func receive(from *bufio.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return nil, err
	}
	length := binary.BigEndian.Uint32(head[:])
	if length > longest {
		return nil, fmt.Errorf("a message of %d bytes is too long", length)
	}
	message := make([]byte, length)
	_, err := io.ReadFull(from, message)
	return message, err
}
