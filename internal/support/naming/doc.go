// Package naming reads the ways in which a user names tables and columns: by a URL, by a pattern, or by the position of a field.
package naming
