// Package sqlsum compares key ranges of two tables by a count and a checksum that each server computes. Over a slow
// link only the ranges that differ then have to travel.
//
// Equal checksums mean that weft's own comparison would find equal rows. Unequal checksums mean nothing: the caller
// reads these rows, and compares them itself. So each doubt ends in an unequal range, or in ErrReadRows.
//
// # The checksum
//
// A server writes each value of a row as a field, and joins the fields with commas. The hash of the row is the first
// 64 bits of the SHA-256 of that text in UTF-8. The checksum of a range is the sum of its hashes, modulo 2^64.
//
//	value             field
//	NULL              empty
//	integer, boolean  -12, 1
//	decimal           1.50, or 1.5 with Form.TrimsZeros
//	float             see FloatField
//	date, time        2024-02-29 23:59:59.12, without zeros at the end of a fraction; an instant in UTC
//	text, JSON        the number of its bytes, a colon, and the text: 3:a,b
//	bytes             their SHA-256 in small hexadecimal digits
//
// A field is what the reader would deliver, so a zero date that the reader turns into NULL is empty. A value that the
// reader would refuse has no field: its SQL gives NULL. The row then has no hash, and its range is unequal.
package sqlsum
