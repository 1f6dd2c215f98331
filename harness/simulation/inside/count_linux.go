package inside

import (
	"errors"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/counting"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// announceEnd returns a function for harness.Config.Live that tells counting servers when the load ends, so that they measure their memory
// then. It only hears of a run once a second, so it announces the planned end.
func announceEnd(load *scenarios.Load) func([]history.Record) error {
	length := load.Duration
	if load.Total > 0 && load.Rate > 0 {
		length = min(length, time.Duration(float64(load.Total)/float64(load.Rate)*float64(time.Second)))
	}
	return func(records []history.Record) (err error) {
		for _, r := range records {
			switch m := r.Meta; {
			case m == nil || m.LoadStart == 0 || err != nil:
			case m.LoadEnd > 0:
				err = order(counting.Orders{LoadEnd: m.Epoch.Add(m.LoadEnd)})
			default:
				err = order(counting.Orders{LoadEnd: m.Epoch.Add(m.LoadStart + length)})
			}
		}
		return err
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
