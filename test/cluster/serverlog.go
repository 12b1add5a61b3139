package cluster

import "os"

// Log returns all that the server has logged.
func (p *Postgres) Log() (string, error) {
	text, err := os.ReadFile(p.proc.logPath)
	return string(text), err
}

// Log returns the error log of the server.
func (d *Database) Log() (string, error) {
	text, err := os.ReadFile(d.proc.logPath)
	return string(text), err
}
