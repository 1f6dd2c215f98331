//go:build !whitewater_portable

package inside

import (
	"cmp"
	"errors"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/counting"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// announceEnd returns a function for harness.Config.Live that tells counting servers when the load ends, so that they measure their memory
// then. It only hears of a run once a second, so it announces the planned end. It returns nil for a closed loop with a total, which has none.
func announceEnd(load *scenarios.Load) func([]history.Record) error {
	length := load.Duration
	if load.Total > 0 {
		if load.TotalRate() == 0 {
			return nil
		}
		sent := time.Duration(float64(load.Total) / float64(load.TotalRate()) * float64(time.Second))
		length = min(sent, cmp.Or(length, sent))
	}
	return func(records []history.Record) error {
		for _, r := range records {
			if m := r.Meta; m != nil && m.LoadStart > 0 {
				return order(counting.Orders{LoadEnd: m.Epoch.Add(m.LoadStart + length)})
			}
		}
		return nil
	}
}

func order(o counting.Orders) error {
	file, err := os.OpenFile(Samples, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(o.Bytes())
	return errors.Join(err, file.Close())
}
