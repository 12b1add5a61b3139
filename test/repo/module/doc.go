// Package module tests weft from another Go module, whose source is in testdata. Some programs of that module
// add a reader, a target of a sync or a log with cli.Main, and others run jobs with the package client. The program
// promised guards the Go API: it uses each name that docs/topics/go-library.md shows.
package module
