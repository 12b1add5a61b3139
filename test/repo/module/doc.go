// Package module tests weft from another Go module, whose source is in testdata. One program of that module
// adds a plugin with cli.Main, and the other runs jobs with the package client.
package module
