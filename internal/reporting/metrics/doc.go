// Package metrics writes runs as OpenMetrics text, when they have ended and while they go on
// (https://prometheus.io/docs/specs/om/open_metrics_spec/).
//
// docs/reference/prometheus.md lists them.
package metrics
