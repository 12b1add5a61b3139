// Package checksum identifies a file, or the running program, by its bytes.
package checksum
