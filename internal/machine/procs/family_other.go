//go:build !linux || whitewater_portable

package procs

import "os/exec"

// waitAndKillGroup waits for the command, and kills what is left of its process group. There is no portable way to wait without
// reaping, but POSIX doesn't let a group's ID be reused while the group has a member.
func waitAndKillGroup(cmd *exec.Cmd) error {
	err := cmd.Wait()
	_ = send(cmd.Process.Pid, sigKill) // usually there are no others
	return err
}

// family can't read other processes' environments here, so a process that has left its group isn't found.
func family(string, map[string]bool, uint64) []string { return nil }
