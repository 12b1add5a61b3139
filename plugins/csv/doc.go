// Package csv reads CSV and other delimited text, with the defaults of RFC 4180 or of
// DataX's txtfilereader. Package internal/files/csvreader has the reader.
package csv
