// Package readback says which part of a written value a database gives back. A server may pad a CHAR, reorder the keys of
// JSON, or respell a UUID. Checksums and comparisons therefore bring the values of both sides into the Form of their column.
//
// # Limit
//
// If weft cannot predict how a server converts a value, a verification checks only whether that value is NULL.
package readback
