package runner

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// graduated are the settings whose names began with "experimental-" before etcd 3.6. From 3.7 on, they must not.
const graduated = `snapshot-catchup-entries|max-learners|compaction-(batch-limit|sleep-interval)|watch-progress-notify-interval|memory-mlock|` +
	`warning-(apply|unary-request)-duration|(corrupt|compact-hash|downgrade)-check-time|bootstrap-defrag-threshold-megabytes`

// These match the names in etcd's configuration file. They have whole names, because etcd ignores unknown ones there, but not among its flags.
var (
	// replaced matches what Whitewater chooses itself, besides placing: how a cluster is formed, who may connect, and how logs are written.
	replaced = regexp.MustCompile(`^(initial-cluster-(state|token)|cors|host-whitelist|socket-options|logger|log-(format|rotation-config-json)|` +
		`enable-log-rotation|self-signed-cert-validity|(experimental-)?distributed-tracing-.*)$`)
	// inEveryRelease matches the settings that become flags.
	inEveryRelease = regexp.MustCompile(`^(snapshot-count|max-(snapshots|wals|txn-ops|request-bytes|concurrent-streams)|backend-batch-(interval|limit)|` +
		`quota-backend-bytes|auto-compaction-(mode|retention)|grpc-keepalive-(min-time|interval|timeout)|heartbeat-interval|election-timeout|` +
		`initial-election-tick-advance|pre-vote|strict-reconfig-check|bcrypt-cost|auth-token-ttl|unsafe-no-fsync|force-new-cluster|` +
		`enable-(pprof|grpc-gateway)|metrics|log-level|cipher-suites|tls-(min|max)-version|backend-bbolt-freelist-type|v2-deprecation)$`)
	// since36 and until35 match those that only some releases know.
	since36 = regexp.MustCompile(`^(feature-gates|` + graduated + `)$`)
	until35 = regexp.MustCompile(`^(enable-v2|proxy)$`)
	// inNanoseconds matches a duration as such a file has it. A flag needs the unit.
	inNanoseconds = regexp.MustCompile(`-(interval|time|timeout|duration)=\d+$`)
	// usesTLS matches a section of transport security that turns TLS on.
	usesTLS = regexp.MustCompile(`(^|,)(cert-file=[^,]|auto-tls=(?i:true|yes|on))`)
)

// applyConfigFile replaces the server's flag config-file with the settings in that file. With the file itself, etcd would ignore all flags,
// and open the data directory that the file names. A setting that the server would follow is applied, or else the file is refused.
func (c *Checked) applyConfigFile(req *Request) error {
	t := &c.Scenario.Target
	file, given := t.Args["config-file"]
	if !given || !traits.Of(t.Name).Has(traits.EtcdServer) {
		return nil
	}
	settings, err := scenarios.ServerSettings(file)
	if err != nil {
		return fmt.Errorf("target.args: config-file: %w", err)
	}
	delete(t.Args, "config-file")
	var own, unknown []string
	for _, written := range slices.Sorted(maps.Keys(settings)) {
		name, value := flagOfSetting(t, written), settings[written]
		switch {
		case value == "" || t.Args[name] != "" || changesNothing(name, value):
		case placing.MatchString(name) || replaced.MatchString(name):
			own = append(own, written)
		case strings.HasSuffix(name, "-transport-security"):
			t.TLS = t.TLS || usesTLS.MatchString(value) && !req.Has("target.tls")
			own = append(own, written)
		case name == "auth-token" && t.AuthToken != "":
			own = append(own, written)
		case name == "auth-token":
			return fmt.Errorf("%s: auth-token can't be applied, because it names key files; add --auth-token jwt", file)
		case strings.HasSuffix(name, "enable-distributed-tracing"):
			return fmt.Errorf("%s: %s can't be applied, because members would send traces to your collector; remove it from a copy of the file", file, written)
		case releaseKnows(t, name):
			if err := c.applySetting(req, name, value); err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
		case t.Binary != "":
			return fmt.Errorf("%s: %s isn't a setting that Whitewater knows, and %s may follow it; pass it with --node-arg, or remove it from a copy of the file",
				file, written, t.Binary)
		default:
			unknown = append(unknown, written)
		}
	}
	if len(own) > 0 {
		c.note("Whitewater chose its own values for these settings of %s: %s", file, strings.Join(own, ", "))
	}
	if len(unknown) > 0 {
		c.note("this release of etcd ignores these settings of %s: %s", file, strings.Join(unknown, ", "))
	}
	return nil
}

// flagOfSetting returns the name of the flag for a setting of the file.
func flagOfSetting(t *scenarios.Target, name string) string {
	if name == "experimental-snapshot-catch-up-entries" { // etcd 3.5 and 3.6 spell it differently in a file than as a flag
		name = "experimental-snapshot-catchup-entries"
	}
	if isRelease(t, "3.7") {
		return strings.TrimPrefix(name, "experimental-")
	}
	return name
}

// changesNothing reports whether a setting that can't always be a flag has etcd's default. The options of the v2 proxy only matter if it
// is on, and such a member doesn't join the cluster at all.
func changesNothing(name, value string) bool {
	switch strings.TrimPrefix(name, "experimental-") {
	case "enable-v2", "debug", "proxy", "enable-distributed-tracing":
		return value == "false" || value == "off"
	case "auth-token":
		return value == "simple"
	}
	return strings.HasPrefix(name, "proxy-")
}

// releaseKnows reports whether the target's release reads a setting. For a binary, it reports whether any release does.
func releaseKnows(t *scenarios.Target, name string) bool {
	isOld := isRelease(t, "3.4") || isRelease(t, "3.5")
	switch {
	case since36.MatchString(name):
		return !isOld
	case until35.MatchString(name):
		return isOld || t.Binary != ""
	case name == "debug" || name == "log-package-levels":
		return isRelease(t, "3.4") || t.Binary != ""
	}
	return inEveryRelease.MatchString(name) || strings.HasPrefix(name, "experimental-")
}

// applySetting gives the members a setting of the file, unless the user has set that field, too.
func (c *Checked) applySetting(req *Request, name, value string) error {
	fieldUnits := map[string]string{"heartbeat-interval": "ms", "election-timeout": "ms", "snapshot-count": ""}
	switch unit, isField := fieldUnits[name]; {
	case isField && req.Has("target."+name):
	case isField: // the harness must know these
		if err := c.Scenario.Set("target."+name, value+unit, scenarios.Names{}); err != nil {
			return fmt.Errorf("%s: expected a whole number, got %q", name, value)
		}
	case inNanoseconds.MatchString(name + "=" + value):
		c.Scenario.Target.Args[name] = value + "ns"
	default:
		c.Scenario.Target.Args[name] = value
	}
	return nil
}

// isRelease reports whether the target is a release of a minor version, such as "3.5". The built-in etcd is one of 3.7.
func isRelease(t *scenarios.Target, minor string) bool {
	if t.Etcd == "" && t.Binary == "" {
		return minor == "3.7"
	}
	return strings.HasPrefix(strings.TrimPrefix(t.Etcd, "v")+".", minor+".")
}
