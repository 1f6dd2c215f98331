// Package metrics writes runs as OpenMetrics text, when they have ended and while they go on
// (https://prometheus.io/docs/specs/om/open_metrics_spec/).
//
// With --metrics-addr, Whitewater serves OpenMetrics at "/metrics" during runs: "whitewater_ops_total", "whitewater_op_latency_seconds"
// (from the planned start and from sending), "whitewater_schedule_slip_seconds", "whitewater_offered_rate", "whitewater_fault_active",
// "whitewater_leader_changes_total", "whitewater_term", "whitewater_member_leader", "whitewater_member_up", and "whitewater_run_info".
//
// During a run, the only phases are quiet and faulty, because the end of a recovery is only known afterwards. The run's "metrics.prom" also
// has the phase recovery, and the metric "whitewater_throughput".
package metrics
