package sqlfront

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Statements returns the different statements that the server has got.
func (t *translator) Statements() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.known))
}

// A Parser runs a source file with a vendor's parser. Its argument is a file of statements, each
// ended by a zero byte. It prints one line for each: "N ok", or its number and the error.
type Parser func(ctx context.Context, source string, args ...string) (string, error)

// Refused returns the errors of the statements that the parser refuses. dir is for its files.
func (p Parser) Refused(ctx context.Context, dir, source string, statements []string) (map[string]string, error) {
	var text strings.Builder
	for _, statement := range statements {
		text.WriteString(strings.ReplaceAll(statement, "\x00", "\x01") + "\x00")
	}
	path := filepath.Join(dir, "statements.txt")
	if err := os.WriteFile(path, []byte(text.String()), 0o644); err != nil {
		return nil, err
	}
	out, err := p(ctx, source, path)
	if err != nil {
		return nil, err
	}
	refused, judged := make(map[string]string), 0
	for line := range strings.Lines(out) {
		if verdict, ok := strings.CutPrefix(strings.TrimSpace(line), strconv.Itoa(judged)+" "); ok && judged < len(statements) {
			if verdict != "ok" {
				refused[statements[judged]] = verdict
			}
			judged++
		}
	}
	if judged < len(statements) {
		return nil, fmt.Errorf("the parser has judged %d of %d statements:\n%s", judged, len(statements), out)
	}
	return refused, nil
}
