// Package schedule writes a command and its times for cron, systemd and Kubernetes, and installs it in the first two.
// It starts no run itself.
package schedule
