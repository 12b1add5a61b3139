// Package secretmask replaces the secrets of a job in every text that weft shows: in
// logs, messages, errors and tables.
//
//	mask := new(secretmask.Masker)
//	mask.Add(password)                        // right after the password is read
//	log := slog.New(mask.Handler(handler))
//	fmt.Fprintln(mask.Writer(os.Stderr), err)
package secretmask

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"io"
	"log/slog"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// minSecretBytes is the length of the shortest secret that is masked. Shorter ones
// occur in ordinary words.
const minSecretBytes = 4

// Masker replaces secrets with plugins.SecretMask. Add each secret before you use it
// for anything else. A Masker may be used by many goroutines. The zero value is ready
// to use.
type Masker struct {
	mu       sync.RWMutex
	secrets  []string
	replacer *strings.Replacer
}

// Add makes secrets known. They are also found when they are quoted, or encoded for
// a URL, as base64 or as hexadecimal. Values under 4 bytes are ignored.
func (s *Masker) Add(values ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, value := range values {
		if len(value) < minSecretBytes {
			continue
		}
		for _, form := range encodings(value) {
			if !slices.Contains(s.secrets, form) {
				s.secrets = append(s.secrets, form)
			}
		}
	}
	// A secret that is part of another one must come after it.
	slices.SortStableFunc(s.secrets, func(a, b string) int { return len(b) - len(a) })
	pairs := make([]string, 0, 2*len(s.secrets))
	for _, secret := range s.secrets {
		pairs = append(pairs, secret, plugins.SecretMask)
	}
	s.replacer = strings.NewReplacer(pairs...)
}

func encodings(value string) []string {
	quoted := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(value)
	return []string{
		value, quoted, strings.ReplaceAll(value, "'", "''"),
		url.QueryEscape(value), url.PathEscape(value), url.UserPassword("", value).String()[1:],
		strings.TrimRight(base64.StdEncoding.EncodeToString([]byte(value)), "="),
		strings.TrimRight(base64.URLEncoding.EncodeToString([]byte(value)), "="),
		hex.EncodeToString([]byte(value)),
	}
}

// Text returns text with its secrets masked.
func (s *Masker) Text(text string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.replacer == nil {
		return text
	}
	masked := s.replacer.Replace(text)
	if masked == text {
		return text
	}
	var b strings.Builder
	done := 0
	for _, at := range ownText().FindAllStringIndex(text, -1) {
		if s.enclosesItsSecrets(text, at[0], at[1]) {
			b.WriteString(s.replacer.Replace(text[done:at[0]]))
			b.WriteString(text[at[0]:at[1]])
			done = at[1]
		}
	}
	b.WriteString(s.replacer.Replace(text[done:]))
	return b.String()
}

// ownText matches a run id that weft has made, the name of a plugin, the URL of a database, and the SQL and commands that weft advises.
// A password such as postgres is a part of them by chance. A mask there would break the hint, and tell the password to
// everybody who knows the word.
var ownText = lazyregexp.New(madeRunID + `|` + databaseURL + `|\bpostgresql\b|\bweft (?:connections|notices) test\b|` + advisedSQL)

// madeRunID is that of a run, or of a round of a follower.
const madeRunID = `\b[a-z0-9](?:[a-z0-9._-]{0,40}-\d{8}-\d{6}\.\d{3}|[a-z0-9._-]{0,64}\.round-\d+)-[a-z2-7]{8}\b`

// databaseURL has no place for a password: no colon after its user, and no @ after its host. It ends before its parameters.
const databaseURL = `\b(?:mysql|mariadb|postgres|postgresql|sqlserver|oracle|clickhouse|mongodb)://(?:[\w.-]+@)?[\w.-]+(?::\d{1,5})?` +
	`/[\w./$*-]+(?:[\s'"?)\\]|$)`

// advisedSQL has only keywords and the names of objects. It ends before any clause that could hold a password.
const (
	advisedSQL = `\bGRANT (?:[A-Z][A-Z_, ]*(?:\([a-z_, ]+\))? ON (?:[A-Z][A-Z ]* )?)?` + sqlNames + ` TO ` + sqlNames +
		`|\bALTER DEFAULT PRIVILEGES FOR ROLE ` + sqlName + ` IN SCHEMA ` + sqlName + ` GRANT SELECT ON [A-Z]+ TO ` + sqlName +
		`|\b(?:ALTER|CREATE) (?:DATABASE|TABLE|PUBLICATION|ROLE|SCHEMA|EXTENSION) ` + sqlNames +
		`(?: (?:ADD TABLE|OWNER TO|DETACH PARTITION|AUTHORIZATION|SCHEMA) ` + sqlNames + `)?`
	sqlNames = sqlName + `(?:(?:[.@]|, )` + sqlName + `)*`
	// sqlName may be escaped for JSON.
	sqlName = `(?:(?:\\?"[^"\n]{1,64}")+|(?:\x60[^\x60\n]{1,64}\x60)+|[a-z_][a-z0-9_$]*|\*)`
)

// enclosesItsSecrets reports whether each secret that touches text[start:end] is a shorter part of it, and
// no address.
func (s *Masker) enclosesItsSecrets(text string, start, end int) bool {
	for _, secret := range s.secrets {
		for at := max(start-len(secret)+1, 0); at < end; at++ {
			isInside := at >= start && at+len(secret) <= end && len(secret) < end-start && !strings.ContainsAny(secret, "/@")
			if !isInside && strings.HasPrefix(text[at:], secret) {
				return false
			}
		}
	}
	return true
}

// Writer returns a writer that masks the secrets in each Write and passes the text to
// w. Write whole lines: a secret that is split between two Writes is not found.
func (s *Masker) Writer(w io.Writer) io.Writer { return &maskedWriter{s, w} }

type maskedWriter struct {
	mask *Masker
	w    io.Writer
}

var _ io.Writer = (*maskedWriter)(nil)

func (w *maskedWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.w, w.mask.Text(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// Handler returns a slog handler that masks the secrets in messages and attributes
// and passes the records to next.
func (s *Masker) Handler(next slog.Handler) slog.Handler { return Rewriting(s.Text, next) }

// Rewriting returns a slog handler that passes messages and attributes through mask, and the records to next.
func Rewriting(mask func(string) string, next slog.Handler) slog.Handler {
	return &maskedHandler{mask, next}
}

type maskedHandler struct {
	mask func(string) string
	next slog.Handler
}

var _ slog.Handler = (*maskedHandler)(nil)

func (h *maskedHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.next.Enabled(ctx, level)
}

func (h *maskedHandler) Handle(ctx context.Context, r slog.Record) error {
	clean := slog.NewRecord(r.Time, r.Level, h.mask(r.Message), r.PC)
	r.Attrs(func(a slog.Attr) bool {
		clean.AddAttrs(h.attr(a))
		return true
	})
	return h.next.Handle(ctx, clean)
}

func (h *maskedHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	clean := make([]slog.Attr, len(attrs))
	for i, a := range attrs {
		clean[i] = h.attr(a)
	}
	return &maskedHandler{h.mask, h.next.WithAttrs(clean)}
}

func (h *maskedHandler) WithGroup(name string) slog.Handler {
	return &maskedHandler{h.mask, h.next.WithGroup(name)}
}

// attr masks one attribute. A value of any other type than a number or a time is
// converted to text first, because only its text shows whether it has a secret.
func (h *maskedHandler) attr(a slog.Attr) slog.Attr {
	if a.Value.Kind() == slog.KindLogValuer {
		if hint, ok := a.Value.Any().(plugins.Advice); ok { // a warning keeps its remedies
			return slog.Any(a.Key, remedy.Map(hint, h.mask))
		}
	}
	switch value := a.Value.Resolve(); value.Kind() {
	case slog.KindString, slog.KindAny:
		return slog.String(a.Key, h.mask(value.String()))
	case slog.KindGroup:
		group := value.Group()
		clean := make([]slog.Attr, len(group))
		for i, inner := range group {
			clean[i] = h.attr(inner)
		}
		return slog.Attr{Key: a.Key, Value: slog.GroupValue(clean...)}
	}
	return a
}
