package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
)

// conduct runs the command in $GUEST on a host without a disk of its own, and then on one with it, which loses power after a sync. Their output
// is in the file "log" of each host's directory. It prints how each has ended, or the call that isn't simulated.
func conduct() {
	ctx := context.Background()
	conductor := simulated.NewConductor(1, &simulated.Plan{})
	go startAll(ctx, conductor)
	if refused := conductor.Conduct(ctx); refused != nil {
		fmt.Println(refused.Call)
	} else {
		fmt.Println(conductor.Problem().What)
	}
}

func startAll(ctx context.Context, conductor *simulated.Conductor) {
	all, words := conductor.Machine("/nodes", slog.New(slog.DiscardHandler)), strings.Fields(os.Getenv("GUEST"))
	run := func(name string, start func(machine.Command) (machine.Process, error)) {
		args := append(words[1:], "/nodes/"+name+"/data", "100ms")
		p := must(start(machine.Command{Name: name, Path: words[0], Args: args, Log: "log"}))
		<-p.Done()
		exit, _ := p.Exit()
		fmt.Println(exit.Status)
	}
	run("plain", must(all.Host("plain")).Start)
	disk := must(must(all.Host("disk")).Disk(ctx, "disk", nil))
	run("disk", disk.Start)
	if strings.HasPrefix(words[len(words)-1], "sync:") {
		must(0, disk.Lose(levers.PowerCut{}))
	}
	os.Exit(0)
}
