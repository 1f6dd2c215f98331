package described

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// With these errors, a member of a Redis Cluster names the owner of a key's slot, or the member to which that slot is migrating.
const moved, ask = "MOVED", "ASK"

const slotCount = 16384

// shards knows which primary of a Redis Cluster owns each hash slot.
type shards struct {
	read *form

	mu     sync.RWMutex
	owners [slotCount]history.NodeID
}

// FindShards asks a member of a Redis Cluster for the owners of the slots. If there are several, Owner names them from then on. It only
// returns an error if an owner isn't one of the run's members.
func (all *Clients) FindShards(ctx context.Context, node history.NodeID, way cluster.Way) (sharded bool, err error) {
	console, err := all.RedisConsole(node, way)
	if err != nil {
		return false, err
	}
	defer console.Close()
	answer, _ := console.ask(ctx, "CLUSTER", "SLOTS") // without an answer, requests follow the redirects
	ranges, _ := answer.document().([]any)
	found := &shards{}
	var primaries, owners []string
	for i := range min(len(ranges), slotCount) {
		index := strconv.Itoa(i)
		first, _ := strconv.Atoi(answer.field(index, "0"))
		last, _ := strconv.Atoi(answer.field(index, "1"))
		address := net.JoinHostPort(answer.field(index, "2", "0"), answer.field(index, "2", "1"))
		owner := leaders.Named(address, way.Addresses, "")
		for slot := max(0, first); slot <= min(last, slotCount-1); slot++ {
			found.owners[slot] = owner
		}
		if slices.Contains(primaries, address) {
			continue
		}
		primaries = append(primaries, address)
		owners = append(owners, string(owner))
	}
	if len(primaries) < 2 {
		return false, nil
	}
	slices.Sort(owners)
	if owners[0] == "" || len(slices.Compact(owners)) < len(primaries) {
		return false, fmt.Errorf("it is a Redis Cluster, and needs an endpoint for each primary: %s", clip(strings.Join(primaries, ","), 2000))
	}
	found.read, err = all.API.formOf(Read, "")
	all.shards.Store(found)
	return true, err
}

// Owner returns the member that serves a key, or "" if the store isn't sharded. all may be nil.
func (all *Clients) Owner(key string) history.NodeID {
	if all == nil || all.shards.Load() == nil {
		return ""
	}
	if all.plainKeys.Load() {
		key = PlainKey(key)
	}
	s := all.shards.Load()
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.owners[s.slotOf(key)]
}

// followMove notes that a key's slot has a new owner.
func (c *client) followMove(key, address string) {
	s := c.shards.Load()
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owners[s.slotOf(key)] = leaders.Named(address, c.way.Addresses, c.node)
}

// followAsk takes one request to the member that is importing its slot, if this client can reach that member.
func (x *exchange) followAsk(ctx context.Context) error {
	c, way := x.client, x.client.way
	importer := leaders.Named(x.answer.Body, way.Addresses, c.node)
	way.Endpoint = way.Members[importer]
	if way.Endpoint == "" {
		return nil
	}
	console, err := c.RedisConsole(importer, way)
	if err != nil {
		return err
	}
	defer console.Close()
	x.earlier = append(x.earlier, history.Attempt{Node: c.node, Error: ask + " " + string(importer)})
	request := x.sent
	request.asking = true
	x.answer, err = console.Exchange(ctx, request)
	x.answer.By = importer
	return err
}

// slotOf returns the slot of the Redis key that the target file makes of a key.
func (s *shards) slotOf(key string) uint16 {
	return hashSlot(redisKey(s.read.fill(func(string) string { return key }).Words))
}

// hashSlot is the CRC-16/XMODEM of a key, or of its hash tag, as the Redis Cluster specification defines it.
func hashSlot(key string) uint16 {
	_, rest, _ := strings.Cut(key, "{")
	if tag, _, closed := strings.Cut(rest, "}"); closed && tag != "" {
		key = tag
	}
	const polynomial = 0x1021
	var crc uint16
	for _, b := range []byte(key) {
		crc ^= uint16(b) << 8
		for range 8 {
			crc = crc<<1 ^ polynomial*(crc>>15)
		}
	}
	return crc % slotCount
}
