// Package schedules installs job files in cron, in systemd and on the server of a team, and writes a CronJob for
// Kubernetes. It refuses a schedule that would append the rows of a day twice.
package schedules
