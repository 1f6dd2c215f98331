package history

import "time"

// Usage is what a member used in about one second. Zeros and empty lists = not known.
type Usage struct {
	From    time.Duration `json:"from"`
	To      time.Duration `json:"to"`
	Memory  int64         `json:"memory,omitempty"` // most resident bytes, with those of mapped files
	Heap    int64         `json:"heap,omitempty"`   // resident bytes without those of files, at the end
	CPU     time.Duration `json:"cpu,omitempty"`
	Written int64         `json:"written,omitempty"` // bytes, to the disk
	// Fsyncs counts the syncs of its log by the time that they took: up to 1 ms, up to 2 ms, up to 4 ms, and so on. FsyncTime is their sum.
	Fsyncs    []int64       `json:"fsyncs,omitempty"`
	FsyncTime time.Duration `json:"fsync_time,omitempty"`
	// Commits and CommitTime are the same for the commits of its database.
	Commits    []int64       `json:"commits,omitempty"`
	CommitTime time.Duration `json:"commit_time,omitempty"`
	// Incomplete says that a process of the member ended in this time. CPU and Written lack what it had used since From.
	Incomplete bool `json:"incomplete,omitempty"`
}
