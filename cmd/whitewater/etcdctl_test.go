package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/releases/releasestest"
)

// realEtcdctl makes a slow story use etcd's own etcdctl from here on.
func realEtcdctl(ts *testscript.TestScript, _ bool, _ []string) {
	ts.Setenv("REAL_ETCDCTL", releasestest.Tool(ts.Value(storyTest{}).(*testing.T), releases.Etcdctl))
}

// etcdctl is the program of that name for the stories. Unless they call realetcdctl, it is a stand-in that only has put and get.
func etcdctl() {
	if real := os.Getenv("REAL_ETCDCTL"); real != "" {
		cmd := exec.Command(real, os.Args[1:]...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
		if cmd.Run() != nil {
			os.Exit(1)
		}
		return
	}
	flags := flag.NewFlagSet("etcdctl", flag.ExitOnError)
	endpoint, timeout := flags.String("endpoints", "", ""), flags.Duration("command-timeout", 0, "")
	_ = flags.Parse(os.Args[1:])
	if err := standIn(*endpoint, *timeout, flags.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func standIn(endpoint string, timeout time.Duration, args []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	c, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}})
	if err != nil {
		return err
	}
	defer c.Close()
	if args[0] == "put" {
		_, err := c.Put(ctx, args[1], args[2])
		fmt.Println("OK")
		return err
	}
	answer, err := c.Get(ctx, args[1])
	if err != nil {
		return err
	}
	for _, kv := range answer.Kvs {
		fmt.Printf("%s\n%s\n", kv.Key, kv.Value)
	}
	return nil
}
