package main

import (
	"context"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

const (
	heartbeat = time.Second
	silence   = 3 * heartbeat // after which a consumer counts as gone
)

// watch uses a consumer like that of a key-value watcher. NATS may drop messages on their way from it, so the client must notice a gap in
// their numbers. The watch then ends, and Whitewater opens the next one.
func watch(ctx context.Context, t program.Target, _ string, from int64, deliver func(program.Event)) error {
	messages, err := consume(ctx, t, from)
	if err != nil {
		return err
	}
	defer messages.Unsubscribe()
	for received := uint64(0); ; {
		waiting, cancel := context.WithTimeout(ctx, silence)
		message, err := messages.NextMsgWithContext(waiting)
		if cancel(); err != nil {
			return err
		}
		if status := message.Header.Get("Status"); status != "" {
			if sent := message.Header.Get("Nats-Last-Consumer"); sent != strconv.FormatUint(received, 10) {
				return fmt.Errorf("status %s after %d messages; the consumer has sent %q", status, received, sent)
			}
			continue // a heartbeat
		}
		about, err := message.Metadata()
		if err != nil {
			return err
		}
		if received++; about.Sequence.Consumer != received {
			return fmt.Errorf("message %d of the consumer was dropped", received)
		}
		key, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(message.Subject, subjects))
		if err != nil {
			return err
		}
		if revision := int64(about.Sequence.Stream); revision >= from { // a member that is behind begins at the end of what it has
			deliver(program.Event{Key: string(key), Value: string(message.Data), Revision: revision})
		}
	}
}

// consume creates a consumer that pushes the stream's messages from a sequence number on. NATS removes it when the subscription has ended.
func consume(ctx context.Context, t program.Target, from int64) (*nats.Subscription, error) {
	ctx, cancel := context.WithTimeout(ctx, silence)
	defer cancel()
	conn, err := connect(ctx, t)
	if err != nil {
		return nil, err
	}
	messages, err := conn.SubscribeSync(conn.NewInbox())
	if err != nil {
		return nil, err
	}
	err = api(ctx, t, "CONSUMER.CREATE."+stream, map[string]any{"stream_name": stream, "config": map[string]any{
		"deliver_subject": messages.Subject, "deliver_policy": "by_start_sequence", "opt_start_seq": max(from, 1),
		"ack_policy": "none", "max_deliver": 1, "idle_heartbeat": heartbeat, "num_replicas": 1, "mem_storage": true,
	}}, new(any))
	if err != nil {
		_ = messages.Unsubscribe() // the connection may have ended
		return nil, err
	}
	return messages, nil
}
