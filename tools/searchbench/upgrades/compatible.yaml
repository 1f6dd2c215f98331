# Changes that keep the promises of their target files, and so must pass. catalog.go says what the fields mean.

- name: entry-origin
  library: etcd
  summary: >-
    Log entries name the member that proposed them. The old build ignores the field, and the new one doesn't need it.
  changes-format: true
  edits:
    - file: data.go
      anchor: "type command struct {"
      replacement: |-
        type command struct {
          Origin uint64
    - file: store.go
      anchor: "entry, err := json.Marshal(c)"
      replacement: |-
        c.Origin = s.id
        entry, err := json.Marshal(c)

- name: entry-lowercase
  library: etcd
  summary: >-
    Log entries have lowercase field names, and omit null fields. Both builds match names in any case.
  changes-format: true
  edits:
    - file: encoding.go
      replacement: |
        package main

        import (
          "encoding/json"
          "strings"
        )

        func (c command) MarshalJSON() ([]byte, error) {
          type plain command
          text, err := json.Marshal(plain(c))
          if err != nil {
            return nil, err
          }
          var fields map[string]json.RawMessage
          if err := json.Unmarshal(text, &fields); err != nil {
            return nil, err
          }
          lowercase := map[string]json.RawMessage{}
          for name, value := range fields {
            if string(value) != "null" {
              lowercase[strings.ToLower(name)] = value
            }
          }
          return json.Marshal(lowercase)
        }

- name: request-names
  library: etcd
  summary: >-
    The names of requests in log entries and reads have another form. Other members never parse them.
  changes-format: true
  edits:
    - { file: store.go, anchor: '"%d-%d", s.id, s.next', replacement: '"%d/%x", s.id, s.next' }

- name: snapshot-sizes
  library: etcd
  summary: >-
    The rows of a snapshot get another column. The old build ignores it, and the new one recomputes it.
  changes-format: true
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

- name: log-checksums
  library: etcd
  summary: >-
    The lines of the log's file get a checksum, which is verified where it is present.
  changes-format: true
  edits:
    - file: disk.go
      anchor: "type saved struct {"
      replacement: |-
        type saved struct {
          Checksum uint32
    - file: disk.go
      anchor: "func (s *store) remember(line saved) error {"
      replacement: |-
        func (s *store) remember(line saved) error {
        if line.Checksum != 0 && line.Checksum != line.checksum() {
          return errors.New("the log is damaged")
        }
    - file: checksum.go
      replacement: |
        package main

        import (
          "encoding/json"
          "hash/crc32"
        )

        func (line saved) checksum() (sum uint32) {
          for _, entry := range line.Entries {
            sum = crc32.Update(sum, crc32.IEEETable, entry.GetData())
          }
          return sum
        }

        func (line saved) MarshalJSON() ([]byte, error) {
          type plain saved
          line.Checksum = line.checksum()
          return json.Marshal(plain(line))
        }

- name: message-version
  library: etcd
  summary: >-
    Messages between members carry a protocol version, which the old build ignores.
  changes-format: true
  edits:
    - file: transport.go
      anchor: "_ = json.NewEncoder(conn).Encode(m)"
      replacement: |-
        _ = json.NewEncoder(conn).Encode(struct {
          *raftpb.Message
          Protocol int
        }{m, 2})

- name: renamed-variable
  library: etcd
  summary: >-
    An environment variable is renamed, in the store and in its target file.
  changes-format: true
  edits:
    - { file: main.go, anchor: 'os.Getenv("SNAPSHOT_ENTRIES")', replacement: 'os.Getenv("COMPACT_AFTER")' }
    - { file: target.yaml, anchor: "  SNAPSHOT_ENTRIES:", replacement: "  COMPACT_AFTER:" }

- name: subcommand
  library: etcd
  summary: >-
    The command line begins with a subcommand, which the target file passes. Neither build accepts the other's command line.
  changes-format: true
  edits:
    - file: main.go
      anchor: "func run(args []string) error {"
      replacement: |-
        func run(args []string) error {
        if len(args) == 0 || args[0] != "serve" {
          return errors.New("expected the subcommand serve")
        }
        args = args[1:]
    - { file: target.yaml, anchor: 'command: ["{here}/raft", ', replacement: 'command: ["{here}/raft", serve, ' }
    - { file: target.yaml, anchor: "join-args: [", replacement: "join-args: [serve, " }

- name: owner-file
  library: etcd
  summary: >-
    The data directory gets a file for operators, which no build reads.
  changes-format: true
  edits:
    - file: store.go
      anchor: "s.node = raft.RestartNode("
      replacement: |-
        _ = os.WriteFile(filepath.Join(c.folder, "owner"), fmt.Appendln(nil, c.id), 0o644)
        s.node = raft.RestartNode(

- name: renamed-log
  library: etcd
  summary: >-
    The log's file has another name, and the new build renames the old file. The old build wouldn't find it again.
  changes-format: true
  forward-only: true
  edits:
    - file: store.go
      anchor: 'if err := s.load(filepath.Join(c.folder, "log"))'
      replacement: |-
        if err := os.Rename(filepath.Join(c.folder, "log"), filepath.Join(c.folder, "raft.log")); err != nil && !os.IsNotExist(err) {
          return nil, err
        }
        if err := s.load(filepath.Join(c.folder, "raft.log"))

- name: versioned-lines
  library: etcd
  summary: >-
    The lines of the log's file are wrapped in a versioned envelope. The new build also reads plain lines, but the old one only reads those.
  changes-format: true
  forward-only: true
  edits:
    - file: envelope.go
      replacement: |
        package main

        import "encoding/json"

        type plainLine saved

        type envelope struct {
          Version int
          Line    *plainLine
        }

        func (line saved) MarshalJSON() ([]byte, error) {
          return json.Marshal(envelope{Version: 2, Line: (*plainLine)(&line)})
        }

        func (line *saved) UnmarshalJSON(text []byte) error {
          wrapped := envelope{Line: (*plainLine)(line)}
          if err := json.Unmarshal(text, &wrapped); err != nil || wrapped.Version == 2 {
            return err
          }
          return json.Unmarshal(text, (*plainLine)(line))
        }

- name: snapshot-count
  library: hashicorp
  summary: >-
    Snapshots record their number of changes. Gob skips unknown fields, and the new build doesn't need this one.
  changes-format: true
  edits:
    - file: store.go
      anchor: "type snapshot struct {"
      replacement: |-
        type snapshot struct {
          Count int
    - file: store.go
      anchor: "func (s snapshot) Persist(sink raft.SnapshotSink) error {"
      replacement: |-
        func (s snapshot) Persist(sink raft.SnapshotSink) error {
          s.Count = len(s.Changes)

- name: renamed-flag
  library: hashicorp
  summary: >-
    A flag is renamed, in the store and in its target file.
  changes-format: true
  edits:
    - { file: main.go, anchor: '&o.web, "http"', replacement: '&o.web, "listen"' }
    - { file: target.yaml, anchor: '"-http=', replacement: '"-listen=' }

- name: faster-ticks
  library: etcd
  summary: >-
    Heartbeats and election timeouts are a fifth shorter. No guarantee depends on clocks.
  edits:
    - { file: store.go, anchor: "const tick = 50 *", replacement: "const tick = 40 *" }

- name: smaller-messages
  library: etcd
  summary: >-
    A leader sends fewer entries in a message. Receivers have no limit.
  edits:
    - { file: store.go, anchor: "MaxSizePerMsg: 1 << 20", replacement: "MaxSizePerMsg: 64 << 10" }

- name: more-connections
  library: hashicorp
  summary: >-
    A member keeps more connections to each peer, and one more snapshot.
  edits:
    - { file: main.go, anchor: "MaxPool: 3", replacement: "MaxPool: 5" }
    - { file: main.go, anchor: "NewFileSnapshotStore(o.data, 2,", replacement: "NewFileSnapshotStore(o.data, 3," }

- name: logged-restores
  library: etcd
  summary: >-
    A member logs each snapshot that it restores.
  edits:
    - file: store.go
      anchor: "func (s *store) restore(snapshot *raftpb.Snapshot) error {"
      replacement: |-
        func (s *store) restore(snapshot *raftpb.Snapshot) error {
        fmt.Fprintln(os.Stderr, "restoring the snapshot at index", snapshot.GetMetadata().GetIndex())

- name: version-endpoint
  library: etcd
  summary: >-
    Operators can ask a member for its version.
  edits:
    - file: http.go
      anchor: 'case "GET /.leader":'
      replacement: |-
        case "GET /.version":
          fmt.Fprintln(w, "2.0")
        case "GET /.leader":

- name: status-keys
  library: etcd
  summary: >-
    A member's status includes its number of keys.
  edits:
    - file: members.go
      anchor: "type status struct {"
      replacement: |-
        type status struct {
          Keys int
    - { file: members.go, anchor: "return status{", replacement: "return status{Keys: len(s.data.values), " }

- name: streamed-checksum
  library: etcd
  summary: >-
    The checksum of a key and its value is computed in two steps, with the same result.
  edits:
    - file: data.go
      anchor: 'crc32.ChecksumIEEE([]byte(c.Key + "=" + c.Value))'
      replacement: 'crc32.Update(crc32.ChecksumIEEE([]byte(c.Key+"=")), crc32.IEEETable, []byte(c.Value))'
