// Package visitor uses weft ui without a browser, for tests and benchmarks.
package visitor
