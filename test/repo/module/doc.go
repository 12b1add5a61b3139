// Package module tests weft from another Go module, whose source is in testdata. Some programs of that module
// add a reader, a target of a sync or a log with cli.Main, and another one runs jobs with the package client.
package module
