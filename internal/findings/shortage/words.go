package shortage

import "github.com/whitewater-kv/whitewater/history"

// resource is something that a machine can run out of.
type resource struct {
	name   string
	effect history.Effect // of the faults that take it away on purpose
	errors []string       // what systems and runtimes say then, in lower case
}

// The resources, and how their lack shows in logs.
var (
	diskSpace = &resource{"disk space", history.BreaksDisk, []string{"no space left on device", "disk quota exceeded", "disc quota exceeded"}}
	memory    = &resource{"memory", history.Starves, []string{"cannot allocate memory", "out of memory"}}
	resources = []*resource{diskSpace, memory,
		{"file handles", history.Starves, []string{"too many open files"}},
		{"threads", history.Starves, []string{
			"failed to create new os thread", "pthread_create failed", "can't start new thread", "unable to create native thread",
			"unable to create new native thread", "failed to spawn thread",
			"whitewater: the process limit was exhausted", // see levers.Exit
		}},
	}
)
