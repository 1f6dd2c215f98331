package cluster

// Capacity is what a member of an existing cluster reports about its limits. A zero field is unknown.
type Capacity struct {
	// DBBytes is the size of the database file, which the quota applies to. InUseBytes is the part of it that holds data.
	DBBytes, InUseBytes int64
	// QuotaBytes is the size at which the cluster begins to refuse writes. It is also 0 if the quota is turned off.
	QuotaBytes int64
	// Alarm says that the cluster refuses writes, because a database has reached its quota.
	Alarm    bool
	Revision int64
	// OpenFiles and MaxFiles count the member's file descriptors. Each connection needs one.
	OpenFiles, MaxFiles int64
	// Connections and MaxConnections count the member's clients, if it has a limit for those.
	Connections, MaxConnections int64
	// InMemory says that DBBytes is the member's memory, which includes its connections, and that a write replaces its key's old value.
	InMemory bool
	// Evictions counts the keys that the member has dropped to stay within its quota.
	Evictions int64
}

// DefaultQuotaBytes is the quota of an etcd member that was started without --quota-backend-bytes.
const DefaultQuotaBytes = 2 << 30
