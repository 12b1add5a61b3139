// Package lint checks the rules of this code base by tests:
//
//	go test -tags long ./test/repo/lint
//
// The rules say, for example, which package may import which, that every package and exported name
// has a comment, that no error is dropped without a reason, that tests do not sleep or skip, and
// that every plugin passes the conformance suite. Vet and staticcheck run as tests, too.
//
// The package has no other code than what is needed to read the source files.
package lint
