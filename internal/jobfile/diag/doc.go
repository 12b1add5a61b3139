// Package diag reads the text of a job or site file, and reports mistakes in it. A check notes an Issue
// at a range of bytes. Origin turns it into a Diagnostic, with line, column and an excerpt without secrets.
package diag
