package tracer

import "github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"

// ServerEnded is the kind of a frame that only a tracer sends: a listening process behind the command has ended. A is its wait status, and the
// data has two bytes for each of its ports.
//
// It follows the last kind of package wire, which can't change without making work baselines look outdated.
const ServerEnded = wire.Refused + 1
