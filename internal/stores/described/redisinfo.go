package described

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// RedisConsole sends a member the commands that a target file doesn't describe.
type RedisConsole struct{ Transport }

// RedisConsole returns a console of a member. It connects when it has a command.
func (all *Clients) RedisConsole(node history.NodeID, way cluster.Way) (RedisConsole, error) {
	transport, err := all.transport(Redis, node, way, false)
	return RedisConsole{transport}, err
}

func (c RedisConsole) ask(ctx context.Context, words ...string) (Answer, error) {
	return c.Exchange(ctx, Request{Words: words, readOnly: true, Room: &Room{clients: &Clients{}}})
}

// The errors of a member that responds, but doesn't report its capacity.
var (
	ErrNotLoggedIn = errors.New("the store has rejected the login")
	ErrInfoDenied  = errors.New("the user isn't allowed to run INFO")
	ErrNoInfo      = errors.New("the store doesn't report its memory in INFO")
)

// Capacity asks the member for its limits.
func (c RedisConsole) Capacity(ctx context.Context) (cluster.Capacity, error) {
	answer, err := c.ask(ctx, "INFO")
	switch {
	case errors.As(err, new(refusedLogin)), answer.Status == "NOAUTH":
		return cluster.Capacity{}, ErrNotLoggedIn
	case err != nil:
		return cluster.Capacity{}, err
	case answer.Status == "NOPERM":
		return cluster.Capacity{}, ErrInfoDenied
	case answer.Status == "BUSY", answer.namesConnectionLimit():
		return cluster.Capacity{}, fmt.Errorf("%s %s", answer.Status, clip(answer.Body, longestQuote))
	}
	fields := map[string]int64{}
	for line := range strings.Lines(answer.Body) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), ":")
		if number, err := strconv.ParseUint(text, 10, 56); err == nil {
			fields[name] = int64(number)
		}
	}
	if fields["used_memory"] == 0 {
		return cluster.Capacity{}, ErrNoInfo
	}
	used := fields["used_memory"] - fields["mem_not_counted_for_evict"]
	if fields["repl_backlog_active"] == 1 { // even overwrites fill it, and it counts toward maxmemory
		used += max(0, fields["repl_backlog_size"]-fields["mem_replication_backlog"])
	}
	return cluster.Capacity{
		InMemory: true, DBBytes: max(1, used),
		QuotaBytes: fields["maxmemory"], Evictions: fields["evicted_keys"],
		Connections: fields["connected_clients"] + fields["connected_slaves"] + fields["cluster_connections"], MaxConnections: fields["maxclients"],
	}, nil
}

// LacksDelete reports whether the member doesn't know DEL. It sends that for a key that must not exist.
func (c RedisConsole) LacksDelete(ctx context.Context, key string) bool {
	answer, err := c.ask(ctx, "DEL", key)
	return err == nil && answer.Meaning == Misfit
}

// DefaultDelete returns the Redis command that undoes the description's write, or nil if that isn't clear. Each write must have a Redis
// key of its own, so that nobody else's data is deleted.
func (a *API) DefaultDelete() *Call {
	if !a.Is(Redis) || a.Calls[Write] == nil {
		return nil
	}
	key := redisKey(redisWord.FindAllString(a.Calls[Write].Send, -1))
	if !strings.Contains(key, "{key}") {
		return nil
	}
	return &Call{Send: "DEL " + key}
}

// redisKey returns the first key of a command, or "".
func redisKey(words []string) string {
	at := 1
	if len(words) > 0 && slices.Contains([]string{"EVAL", "EVALSHA", "EVAL_RO", "FCALL", "FCALL_RO"}, strings.ToUpper(words[0])) {
		at = 3 // after the script, and the number of keys
	}
	if at >= len(words) {
		return ""
	}
	return words[at]
}
