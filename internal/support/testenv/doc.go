// Package testenv is for tests that need more than their own code: servers, other programs, downloads or builds.
// It imports only the standard library, so the tests of each package can use it.
package testenv
