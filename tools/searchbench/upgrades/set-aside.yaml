# The upgrade bugs that are set aside. Don't read on if you design or tune the search. The names say nothing about the bugs.

- name: upgrade-047ad99
  library: etcd
  report: https://github.com/hashicorp/consul/issues/9329
  summary: >-
    Writing a key's current value no longer advances its version. Log entries that compare versions then have different outcomes in the two builds,
    so acknowledged writes are lost when the new build replays the old log.
  base:
    - file: data.go
      anchor: "type command struct {"
      replacement: |-
        type command struct {
          IfVersion int64
    - file: data.go
      anchor: "type change struct {"
      replacement: |-
        type change struct {
          Version int64
    - file: data.go
      anchor: "r := d.get(c.Key)"
      replacement: |-
        r := d.get(c.Key)
        if c.IfVersion != 0 && (r.Last == nil || r.Last.Version != c.IfVersion) {
          return r
        }
    - { file: data.go, anchor: "d.add(change{", replacement: "d.add(change{Version: nextVersion(r, c), " }
    - { file: http.go, anchor: "s.put(ctx, c)", replacement: "s.putOrSwap(ctx, c)" }
    - file: version.go
      replacement: |
        package main

        import "context"

        func nextVersion(r result, c command) int64 {
          return r.Revision
        }

        // putOrSwap turns a comparison of values into one of versions.
        func (s *store) putOrSwap(ctx context.Context, c command) (result, error) {
          if c.Expect == nil {
            return s.put(ctx, c)
          }
          for {
            r, err := s.get(ctx, c.Key, false)
            if err != nil || r.Last == nil || r.Last.Value != *c.Expect {
              return r, err
            }
            r, err = s.put(ctx, command{Key: c.Key, Value: c.Value, Delete: c.Delete, IfVersion: r.Last.Version})
            if err != nil || r.Changed {
              return r, err
            }
          }
        }
  edits:
    - file: version.go
      anchor: "return r.Revision"
      replacement: |-
        if r.Last != nil && r.Last.Value == c.Value {
          return r.Last.Version
        }
        return r.Revision

- name: upgrade-0d36248
  library: etcd
  report: https://github.com/etcd-io/etcd/issues/13514
  summary: >-
    The new build records its progress beside the data, and the old one leaves that record as it is. After a rollback and a second upgrade, the new
    build trusts the stale record, and the member diverges. In the report, that is a term, and entries are applied twice. Terms never decrease here,
    so it is a revision, and changes are dropped.
  needs-rollbacks: true
  edits:
    - file: disk.go
      anchor: "func (s *store) save(line saved) error {"
      replacement: |-
        func (s *store) save(line saved) error {
        if line.Snapshot != nil {
          if err := s.writeCheckpoint(math.MaxInt64); err != nil {
            return err
          }
        }
    - file: disk.go
      anchor: "func (s *store) rewrite(line saved) error {"
      replacement: |-
        func (s *store) rewrite(line saved) error {
        if err := s.writeCheckpoint(s.data.revision()); err != nil {
          return err
        }
    - file: store.go
      anchor: "func (s *store) restore(snapshot *raftpb.Snapshot) error {"
      replacement: |-
        func (s *store) restore(snapshot *raftpb.Snapshot) error {
        checkpoint := s.readCheckpoint()
    - file: store.go
      anchor: "s.data.add(c)"
      replacement: |-
        if c.Revision > checkpoint {
          break
        }
        s.data.add(c)
    - file: checkpoint.go
      replacement: |
        package main

        import (
          "math"
          "os"
          "path/filepath"
          "strconv"
        )

        // writeCheckpoint records the highest revision that the next snapshot may have.
        func (s *store) writeCheckpoint(revision int64) error {
          if err := replace(filepath.Join(s.folder, "checkpoint"), strconv.AppendInt(nil, revision, 10)); err != nil {
            return err
          }
          return syncFolder(s.folder)
        }

        func (s *store) readCheckpoint() int64 {
          text, _ := os.ReadFile(filepath.Join(s.folder, "checkpoint"))
          revision, err := strconv.ParseInt(string(text), 10, 64)
          if err != nil {
            return math.MaxInt64
          }
          return revision
        }

- name: upgrade-6f25db2
  library: etcd
  report: https://github.com/qdrant/qdrant/issues/3193
  summary: >-
    A member only serves clients once half of the cluster has answered a new request, which the old build doesn't implement. The first upgraded
    member never becomes ready.
  edits:
    - file: main.go
      anchor: "go s.run()"
      replacement: |-
        go s.askPeers()
        go s.run()
    - file: transport.go
      anchor: "if m.GetTo() != s.id {"
      replacement: |-
        if s.handleReadiness(m) {
          continue
        }
        if m.GetTo() != s.id {
    - file: http.go
      anchor: "body, err := io.ReadAll(r.Body)"
      replacement: |-
        if !ready.Load() {
          return errNotSent
        }
        body, err := io.ReadAll(r.Body)
    - file: readiness.go
      replacement: |
        package main

        import (
          "sync"
          "sync/atomic"
          "time"
          "go.etcd.io/raft/v3/raftpb"
        )

        const readinessRequest, readinessResponse raftpb.MessageType = 100, 101

        var (
          ready    atomic.Bool
          answered sync.Map // by place
        )

        func (s *store) askPeers() {
          for {
            answers := 0
            for place := range s.senders {
              if _, ok := answered.Load(place); ok {
                answers++
              } else {
                s.tell(place, readinessRequest)
              }
            }
            if answers >= len(s.status().Members)/2 {
              ready.Store(true)
              return
            }
            time.Sleep(tick)
          }
        }

        func (s *store) tell(place uint64, kind raftpb.MessageType) {
          select {
          case s.senders[place] <- &raftpb.Message{Type: &kind, From: &s.id}:
          default:
          }
        }

        func (s *store) handleReadiness(m *raftpb.Message) bool {
          switch m.GetType() {
          case readinessRequest:
            s.tell(placeOf(m.GetFrom()), readinessResponse)
          case readinessResponse:
            answered.Store(placeOf(m.GetFrom()), true)
          default:
            return false
          }
          return true
        }

- name: upgrade-877bb33
  library: etcd
  report: https://github.com/scylladb/scylladb/issues/4458
  summary: >-
    The new build advertises a feature. An old member that restarts while all others have been upgraded concludes that the feature is in use, and
    refuses to start.
  base:
    - file: main.go
      anchor: 'listener, err := net.Listen("tcp", args[2])'
      replacement: |-
        if err := checkFeatures(id, peers); err != nil {
          return err
        }
        listener, err := net.Listen("tcp", args[2])
    - file: transport.go
      anchor: "lines := json.NewDecoder(conn)"
      replacement: |-
        _ = json.NewEncoder(conn).Encode(features)
        lines := json.NewDecoder(conn)
    - file: features.go
      replacement: |
        package main

        import (
          "encoding/json"
          "fmt"
          "net"
          "slices"
          "time"
        )

        var features = []string{"watches"}

        // checkFeatures fails if all other members have a feature that this one lacks.
        func checkFeatures(id uint64, peers map[uint64]string) error {
          supporters := map[string]int{}
          for place, address := range peers {
            if place == placeOf(id) {
              continue
            }
            advertised := featuresAt(address)
            if advertised == nil {
              return nil
            }
            for _, feature := range advertised {
              supporters[feature]++
              if supporters[feature] == len(peers)-1 && !slices.Contains(features, feature) {
                return fmt.Errorf("the cluster uses the unknown feature %q", feature)
              }
            }
          }
          return nil
        }

        func featuresAt(address string) (advertised []string) {
          const timeout = 200 * time.Millisecond
          conn, err := net.DialTimeout("tcp", address, timeout)
          if err != nil {
            return nil
          }
          defer conn.Close()
          _ = conn.SetDeadline(time.Now().Add(timeout))
          if json.NewDecoder(conn).Decode(&advertised) != nil {
            return nil
          }
          return advertised
        }
  edits:
    - { file: features.go, anchor: '{"watches"}', replacement: '{"watches", "ranges"}' }

- name: upgrade-94a1ee4
  library: etcd
  report: https://github.com/ClickHouse/ClickHouse/issues/18609
  summary: >-
    One kind of log entry gets another field. An old member can't parse it, and keeps running without applying anything from there on. Here, that is
    a deletion.
  base:
    - file: store.go
      anchor: "s.applied = entry.GetIndex()"
      replacement: |-
        stalled = stalled || !parses(entry)
        if stalled {
          break
        }
        s.applied = entry.GetIndex()
    - file: strict.go
      replacement: |
        package main

        import (
          "bytes"
          "encoding/json"
          "go.etcd.io/raft/v3/raftpb"
        )

        var stalled bool

        func parses(entry *raftpb.Entry) bool {
          return entry.GetType() != raftpb.EntryNormal || len(entry.GetData()) == 0 || decodeStrictly(entry.GetData(), new(command)) == nil
        }

        func decodeStrictly(text []byte, value any) error {
          decoder := json.NewDecoder(bytes.NewReader(text))
          decoder.DisallowUnknownFields()
          return decoder.Decode(value)
        }
  edits:
    - file: data.go
      anchor: "type command struct {"
      replacement: |-
        type command struct {
          DeleteType int `json:",omitempty"`
    - file: store.go
      anchor: "entry, err := json.Marshal(c)"
      replacement: |-
        if c.Delete {
          c.DeleteType = 1
        }
        entry, err := json.Marshal(c)

- name: upgrade-a34cb77
  library: etcd
  report: https://github.com/moby/swarmkit/issues/1475
  summary: >-
    Log records are padded, and the amount is kept in the upper bits of their length. The new build reads the old records, but the old one panics on
    the new ones after a rollback.
  needs-rollbacks: true
  base:
    - { file: disk.go, anchor: "json.NewDecoder(bytes.NewReader(text))", replacement: "&records{bytes.NewReader(text)}" }
    - { file: disk.go, anchor: "s.write(append(text, '\\n'))", replacement: "s.write(frame(text))" }
    - { file: disk.go, anchor: "replace(path, append(text, '\\n'))", replacement: "replace(path, frame(text))" }
    - file: records.go
      replacement: |
        package main

        import (
          "bytes"
          "encoding/binary"
          "encoding/json"
          "hash/crc32"
          "io"
        )

        // frame puts the length of a record in front of it, and a checksum of that length.
        func frame(text []byte) []byte {
          length := uint64(len(text))
          header := binary.BigEndian.AppendUint64(nil, length)
          return append(binary.BigEndian.AppendUint32(header, crc32.ChecksumIEEE(header)), text...)
        }

        type records struct{ *bytes.Reader }

        func (r *records) InputOffset() int64 { return r.Size() - int64(r.Len()) }

        func (r *records) Decode(line *saved) error {
          var header [12]byte
          _, err := io.ReadFull(r, header[:])
          if err != nil || crc32.ChecksumIEEE(header[:8]) != binary.BigEndian.Uint32(header[8:]) {
            return io.ErrUnexpectedEOF
          }
          size := int64(binary.BigEndian.Uint64(header[:]))
          text := make([]byte, size)
          if _, err := io.ReadFull(r, text); err != nil {
            return err
          }
          return json.Unmarshal(text, line)
        }
  edits:
    - file: records.go
      anchor: "length := uint64(len(text))"
      replacement: |-
        length := uint64(len(text))
        if padding := -length % 8; padding > 0 {
          length |= (0x80 | padding) << 56
          text = append(text, "       "[:padding]...)
        }
    - file: records.go
      anchor: "text := make([]byte, size)"
      replacement: |-
        size = size&(1<<56-1) + size>>56&7
        text := make([]byte, size)
