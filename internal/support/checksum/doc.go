// Package checksum identifies a file, or the running program, by its bytes. A name or a version would not tell
// two of them apart.
package checksum
