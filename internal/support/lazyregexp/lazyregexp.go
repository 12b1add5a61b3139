// Package lazyregexp compiles the regular expressions of package variables when they are first used.
// Compiling them all would delay each start of weft, and most commands use only a few.
package lazyregexp

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// New returns a function that returns the compiled expression. A test binary compiles it at once, so
// that a mistake fails every test of its package.
func New(expr string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") {
		compiled()
	}
	return compiled
}
