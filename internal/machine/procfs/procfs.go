// Package procfs reads what Linux shows in /proc about processes, their children, and their sockets. A process can end at any time, so
// lists leave out what can't be read.
package procfs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
)

// PIDs returns the processes that are visible.
func PIDs() []int { return numbersIn("/proc") }

// numbersIn returns the entries of a directory whose names are numbers.
func numbersIn(path string) []int {
	dir, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(0) // it returns what it could read
	return Numbers(names)
}

// Numbers returns the words that are numbers.
func Numbers(words []string) (all []int) {
	for _, word := range words {
		if n, err := strconv.Atoi(word); err == nil {
			all = append(all, n)
		}
	}
	return all
}

// Children returns the processes that any thread of a process has started or adopted.
func Children(pid int) (pids []int) {
	for _, thread := range numbersIn(fmt.Sprintf("/proc/%d/task", pid)) {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, thread)) // the thread may have ended
		pids = append(pids, Numbers(strings.Fields(string(text)))...)
	}
	return pids
}

// Sockets returns the inodes of a process's sockets.
func Sockets(pid int) (inodes []string) {
	for _, descriptor := range numbersIn(fmt.Sprintf("/proc/%d/fd", pid)) {
		target, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", pid, descriptor)) // it may have been closed
		if inode, isSocket := strings.CutPrefix(target, "socket:"); isSocket {
			inodes = append(inodes, strings.Trim(inode, "[]"))
		}
	}
	return inodes
}

// HidesDescriptors reports whether Sockets can't see those of a process, because it belongs to another user or isn't dumpable.
func HidesDescriptors(pid int) bool {
	_, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/1", pid))
	return errors.Is(err, fs.ErrPermission)
}

// HasSocket reports whether a process has any of the sockets with these inodes.
func HasSocket(pid int, inodes []string) bool {
	return slices.ContainsFunc(Sockets(pid), func(socket string) bool { return slices.Contains(inodes, socket) })
}

// Stat returns the name in a stat file, and the fields after it, starting with the state (the third field in proc(5)).
func Stat(path string) (name string, fields []string, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return "", nil, err
	}
	_, text, _ := strings.Cut(string(data), "(") // the name is in parentheses, and may contain any characters
	end := strings.LastIndexByte(text, ')')
	fields = strings.Fields(text[end+1:])
	if end < 0 || len(fields) < 20 {
		return "", nil, fmt.Errorf("%s: %d fields", path, len(fields))
	}
	return text[:end], fields, nil
}

// Living is Stat for a process, and returns false if that has ended. A zombie's files stay open until its last thread has.
func Living(pid int) (name string, fields []string, alive bool) {
	const state, threads = 0, 17
	name, fields, err := Stat(fmt.Sprintf("/proc/%d/stat", pid))
	hasEnded := err != nil || fields[state] == "X" || fields[state] == "Z" && fields[threads] == "1"
	return name, fields, !hasEnded
}
