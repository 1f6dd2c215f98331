package main

import (
	"context"
	"fmt"
	"log/slog"
	"os"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/cluster/simulated"
)

// conduct runs this program on a host without a disk of its own, on one with it, and then with a call that isn't simulated. Their output is
// in the file "log" of each host's directory.
func conduct() {
	ctx := context.Background()
	conductor := simulated.NewConductor(1, &simulated.Plan{})
	go startAll(ctx, conductor)
	fmt.Println(conductor.Conduct(ctx).Call)
}

func startAll(ctx context.Context, conductor *simulated.Conductor) {
	all := conductor.Machine("/nodes", slog.New(slog.DiscardHandler))
	command := func(name string, args ...string) machine.Command {
		return machine.Command{Name: name, Path: "/calls", Args: args, Log: "log"}
	}
	plain, withDisk := must(all.Host("plain")), must(all.Host("disk"))
	<-must(plain.Start(command("plain", "/nodes/plain/data", "100ms"))).Done()
	<-must(must(withDisk.Disk(ctx, "disk", nil)).Start(command("disk", "/nodes/disk/data", "100ms"))).Done()
	<-must(plain.Start(command("other", os.Getenv("UNSIMULATED")))).Done()
	panic("the call was simulated")
}
