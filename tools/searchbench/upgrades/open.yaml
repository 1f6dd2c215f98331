# The upgrade bugs on which the search may be tuned. RULE.md says how they were drawn, and catalog.go what the fields mean.

- name: snapshot-column
  library: etcd
  report: https://github.com/scylladb/scylladb/issues/20299
  summary: >-
    The rows of a snapshot get another column. An old member that receives a snapshot from a new one fails on it.
  base:
    - { file: store.go, anchor: "json.Unmarshal(snapshot.GetData(), ", replacement: "decodeStrictly(snapshot.GetData(), " }
    - file: strict.go
      replacement: |
        package main

        import (
          "bytes"
          "encoding/json"
        )

        func decodeStrictly(text []byte, value any) error {
          decoder := json.NewDecoder(bytes.NewReader(text))
          decoder.DisallowUnknownFields()
          return decoder.Decode(value)
        }
  edits:
    - file: data.go
      anchor: "type change struct {"
      replacement: |-
        type change struct {
          Size int
    - file: data.go
      anchor: "func (d *data) add(c change) {"
      replacement: |-
        func (d *data) add(c change) {
          c.Size = len(c.Value)

- name: snapshot-record
  library: hashicorp
  report: https://github.com/hashicorp/nomad/issues/20072
  summary: >-
    Snapshots get a new type of record. The old build can't restore them, so it doesn't start after a rollback, and can't catch up from a new
    leader.
  base:
    - { file: store.go, anchor: "\t\"encoding/gob\"\n", replacement: "" }
    - { file: store.go, anchor: "gob.NewDecoder(from).Decode(&saved)", replacement: "readRecords(from, &saved)" }
    - { file: store.go, anchor: "gob.NewEncoder(sink).Encode(s)", replacement: "writeRecords(sink, s)" }
    - file: records.go
      replacement: |
        package main

        import (
          "encoding/gob"
          "errors"
          "fmt"
          "io"
        )

        const endRecord, stateRecord = 0, 1

        func writeRecords(to io.Writer, s snapshot) error {
          records := gob.NewEncoder(to)
          return errors.Join(records.Encode(stateRecord), records.Encode(s), records.Encode(endRecord))
        }

        func readRecords(from io.Reader, s *snapshot) error {
          for records := gob.NewDecoder(from); ; {
            var kind int
            err := records.Decode(&kind)
            if err != nil || kind == endRecord {
              return err
            }
            switch kind {
            case stateRecord:
              err = records.Decode(s)
            default:
              err = fmt.Errorf("unknown type of record: %d", kind)
            }
            if err != nil {
              return err
            }
          }
        }
  edits:
    - { file: records.go, anchor: "stateRecord = 0, 1", replacement: "stateRecord, countRecord = 0, 1, 2" }
    - file: records.go
      anchor: "records.Encode(endRecord)"
      replacement: "records.Encode(countRecord), records.Encode(len(s.Changes)), records.Encode(endRecord)"
    - file: records.go
      anchor: "default:"
      replacement: |-
        case countRecord:
          err = records.Decode(new(int))
        default:

- name: forwarding-service
  library: etcd
  report: https://github.com/openbao/openbao/issues/3676
  summary: >-
    The service to which followers forward writes is renamed, as report 3899 shows. Replication works, but a follower can't forward to a leader of
    the other build.
  base:
    - file: transport.go
      anchor: "_ = json.NewEncoder(conn).Encode(m)"
      replacement: |-
        addressService(m)
        _ = json.NewEncoder(conn).Encode(m)
    - { file: transport.go, anchor: "if m.GetTo() != s.id {", replacement: "if m.GetTo() != s.id || !hasService(m) {" }
    - file: service.go
      replacement: |
        package main

        import "go.etcd.io/raft/v3/raftpb"

        const forwardingService = "store.Forwarding"

        func addressService(m *raftpb.Message) {
          if m.GetType() == raftpb.MsgProp {
            m.Context = []byte(forwardingService)
          }
        }

        func hasService(m *raftpb.Message) bool {
          return m.GetType() != raftpb.MsgProp || string(m.Context) == forwardingService
        }
  edits:
    - { file: service.go, anchor: '"store.Forwarding"', replacement: '"forwarding.Forwarding"' }

- name: entry-argument
  library: etcd
  report: https://github.com/sofastack/sofa-jraft/issues/237
  summary: >-
    The untyped argument of one kind of log entry becomes a pair. A member crashes when it applies such an entry of the other build. Here, that is a
    compare-and-swap.
  base:
    - file: data.go
      anchor: "type command struct {"
      replacement: |-
        type command struct {
          Argument any
    - { file: store.go, anchor: "entry, err := json.Marshal(c)", replacement: "entry, err := json.Marshal(pack(c))" }
    - file: data.go
      anchor: "r := d.get(c.Key)"
      replacement: |-
        c = unpack(c)
        r := d.get(c.Key)
    - file: argument.go
      replacement: |
        package main

        func pack(c command) command {
          if c.Expect != nil {
            c.Argument, c.Expect = *c.Expect, nil
          }
          return c
        }

        func unpack(c command) command {
          if c.Argument != nil {
            expected := c.Argument.(string)
            c.Expect = &expected
          }
          return c
        }
  edits:
    - { file: argument.go, anchor: "= *c.Expect, nil", replacement: "= []any{*c.Expect, true}, nil" }
    - { file: argument.go, anchor: "c.Argument.(string)", replacement: "c.Argument.([]any)[0].(string)" }

- name: peer-handshake
  library: etcd
  report: https://github.com/ClickHouse/ClickHouse/issues/72542
  summary: >-
    The builds disagree about how a connection between members begins, and each rejects the other's bytes, so the first upgraded member can't
    rejoin. We infer that from the report's TLS and checksum errors.
  edits:
    - file: transport.go
      anchor: "ended, hopeless = make(chan struct{}), nil"
      replacement: |-
        _, _ = io.WriteString(conn, handshake)
        ended, hopeless = make(chan struct{}), nil
    - file: transport.go
      anchor: "lines := json.NewDecoder(conn)"
      replacement: |-
        if !shakesHands(conn) {
          return
        }
        lines := json.NewDecoder(conn)
    - file: handshake.go
      replacement: |
        package main

        import "io"

        const handshake = "\x16raft\n"

        func shakesHands(peer io.Reader) bool {
          greeting := make([]byte, len(handshake))
          _, err := io.ReadFull(peer, greeting)
          return err == nil && string(greeting) == handshake
        }

- name: wider-integer
  library: etcd
  report: https://github.com/scylladb/scylladb/issues/4855
  summary: >-
    An integer type grows from 32 to 64 bits, which also changes the messages that replicate one kind of write. Each build drops those of the other.
    Here, that is a compare-and-swap.
  base:
    - file: transport.go
      anchor: "_ = json.NewEncoder(conn).Encode(m)"
      replacement: |-
        if m.GetType() == raftpb.MsgApp {
          m.Context = conditionSizes(m)
        }
        _ = json.NewEncoder(conn).Encode(m)
    - file: transport.go
      anchor: "if m.GetTo() != s.id {"
      replacement: "if m.GetTo() != s.id || m.GetType() == raftpb.MsgApp && string(m.Context) != string(conditionSizes(m)) {"
    - file: sizes.go
      replacement: |
        package main

        import (
          "encoding/binary"
          "encoding/json"
          "go.etcd.io/raft/v3/raftpb"
        )

        type size = int32

        // conditionSizes encodes the size of each expected value in a message.
        func conditionSizes(m *raftpb.Message) (sizes []byte) {
          for _, entry := range m.GetEntries() {
            var c command
            if json.Unmarshal(entry.GetData(), &c) == nil && c.Expect != nil {
              sizes, _ = binary.Append(sizes, binary.BigEndian, size(len(*c.Expect)))
            }
          }
          return sizes
        }
  edits:
    - { file: sizes.go, anchor: "int32", replacement: "int64" }
