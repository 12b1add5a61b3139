// Package visitor uses weft ui without a browser, for tests and benchmarks.
//
// A Visitor opens the printed link, and keeps the cookie. It gets pages, sends forms, and follows all links.
// It runs no script; test/browser does that.
package visitor
