//go:build !whitewater_noserver

package member

import (
	"flag"
	"fmt"
	"os"
	"strings"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.uber.org/zap"
)

// restoreMain is `etcdutl snapshot restore` for the built-in server, with the flags that the driver uses. It runs in a process of its own,
// because etcd's code may panic or exit on a damaged snapshot.
func restoreMain(file string, args []string) {
	config := snapshot.RestoreConfig{SnapshotPath: file, InitialMmapSize: backend.InitialMmapSize}
	flags := flag.NewFlagSet("snapshot restore", flag.ExitOnError)
	flags.StringVar(&config.Name, "name", "", "name of the member")
	flags.StringVar(&config.OutputDataDir, "data-dir", "", "data directory to create")
	flags.StringVar(&config.InitialCluster, "initial-cluster", "", "names and peer URLs of all members")
	flags.StringVar(&config.InitialClusterToken, "initial-cluster-token", "", "token of the cluster")
	flags.BoolVar(&config.SkipHashCheck, "skip-hash-check", false, "accept a snapshot without a checksum")
	peerURLs := flags.String("initial-advertise-peer-urls", "", "peer URLs of the member")
	_ = flags.Parse(args) // it exits on an error
	config.PeerURLs = strings.Split(*peerURLs, ",")

	log := zap.Must(zap.NewProduction(zap.IncreaseLevel(zap.ErrorLevel)))
	if err := snapshot.NewV3(log).Restore(config); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}
