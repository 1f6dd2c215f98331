package main

import (
	"fmt"
	"net"
	"os/signal"
	"slices"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/internal/reporting/serve"
)

func serveCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Browse, compare, and watch runs in a web browser",
		Args:  cobra.NoArgs,
	}
	root := storeFlag(cmd)
	addr := cmd.Flags().String("addr", serve.DefaultAddr, "address to listen on")
	names := cmd.Flags().StringSlice("host", nil, "additional host name of this server, such as that of a proxy in front of it; may be repeated")
	remote := cmd.Flags().Bool("remote", false, "allow other machines to connect; they can read all runs, with environment and logs")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := serve.Allowed(*addr, *remote); err != nil {
			return usagef("--addr: %w", err)
		}
		if serve.Allowed(*addr, false) == nil && *remote {
			if err := refuse(cmd, "needs an --addr that other machines can reach, such as :8080", "remote"); err != nil {
				return err
			}
		}
		hosts := slices.Clone(*names)
		if host, _, err := net.SplitHostPort(*addr); err == nil && host != "" {
			hosts = append(hosts, host)
		}
		handler, err := serve.Handler(directoryAt(*root), serve.Options{Program: program(), Hosts: hosts})
		if err != nil {
			return environment(err)
		}
		listener, err := net.Listen("tcp", *addr)
		if err != nil {
			return environment(err)
		}
		ctx, stop := signal.NotifyContext(cmd.Context(), endings()...)
		defer stop()
		fmt.Fprintf(a.out, "http://%s/\n", listener.Addr())
		return environment(serve.Serve(ctx, listener, handler))
	}
	return cmd
}
