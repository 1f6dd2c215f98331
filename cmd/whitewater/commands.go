package main

import "github.com/spf13/cobra"

// commands are those directly below the root. commandGroups says where help shows each.
func commands(a *app) []*cobra.Command {
	return []*cobra.Command{
		runCommand(a), huntCommand(a), benchCommand(a), claimsCommand(a), matrixCommand(a), replayCommand(a), checkCommand(a),
		lsCommand(a), showCommand(a), serveCommand(a), reportCommand(a), compareCommand(a), exportCommand(a), pruneCommand(a),
		doctorCommand(a), listCommand(a), scenarioCommand(a), clusterCommand(a), cleanupCommand(a), completionCommand(a), versionCommand(a),
		targetCommand(a), etcdCommand(a), bisectCommand(a), shrinkCommand(a), specimensCommand(a), selftestCommand(a),
	}
}
