// Package monitoring tests the metrics and the lineage events of real runs. The judges are promtool, a Pushgateway and
// OpenLineage's Python client.
package monitoring
