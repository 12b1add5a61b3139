package transform

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// A split may be bounded by values of a hidden column, such as a masked primary key. Such a split is concealed: it
// gets a label without values, and its Data and its positions are encrypted with the key of the run. Plans, journals, logs
// and the checkpoints in a target then have none of the values. Reader implements every interface that takes a split.
var (
	_ plugins.Splitter = (*Reader)(nil)
	_ plugins.Divider  = (*Reader)(nil)
	_ plugins.Exporter = (*Reader)(nil)
)

// encryptedPrefix begins a split or a position that is encrypted with the key of the run, because it has values of a
// hidden column.
const encryptedPrefix = "sealed:"

// IsEncrypted reports whether a position is encrypted, and so means nothing to people.
func IsEncrypted(p plugins.Position) bool { return strings.HasPrefix(string(p), encryptedPrefix) }

// crypter encrypts with AES-256-GCM. The nonce is a MAC of the text, because the engine compares positions.
type crypter struct{ key []byte }

func (s crypter) mac(purpose string, text []byte) []byte {
	mac := hmac.New(sha256.New, s.key)
	mac.Write([]byte(purpose))
	mac.Write(text)
	return mac.Sum(nil)
}

func (s crypter) cipher() cipher.AEAD {
	block, _ := aes.NewCipher(s.mac("key of splits", nil)) // it takes every key of 32 bytes
	box, _ := cipher.NewGCM(block)                         // it takes every AES cipher
	return box
}

func (s crypter) encrypt(text []byte) string {
	box := s.cipher()
	nonce := s.mac("nonce:", text)[:box.NonceSize()]
	return encryptedPrefix + base64.RawURLEncoding.EncodeToString(box.Seal(slices.Clone(nonce), nonce, text, nil))
}

func (s crypter) decrypt(encrypted string) ([]byte, error) {
	box := s.cipher()
	data, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(encrypted, encryptedPrefix))
	if err == nil && len(data) >= box.NonceSize() {
		if text, err := box.Open(nil, data[:box.NonceSize()], data[box.NonceSize():], nil); err == nil {
			return text, nil
		}
	}
	return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Err: errors.New("it was encrypted with another key than that of the run, or has changed")}
}

func isConcealed(split plugins.Split) bool {
	return bytes.HasPrefix(split.Data, []byte(`"`+encryptedPrefix))
}

// conceal conceals those of the source's splits that may show a hidden value.
func (r *Reader) conceal(splits []plugins.Split) []plugins.Split {
	source := plugins.SourceInfoOf(r.inner)
	for i, split := range splits {
		if !r.program.hidesAny() || source.Bounds != nil && !slices.ContainsFunc(source.Bounds(split), r.program.hides) {
			continue
		}
		splits[i].Label = fmt.Sprintf("part %d of %d", i+1, len(splits))
		if source.Table != nil && source.Table(split) != "" {
			splits[i].Label = source.Table(split) + ": " + splits[i].Label
		}
		splits[i].Data = []byte(`"` + r.crypter.encrypt(split.Data) + `"`)
	}
	return splits
}

// reveal returns a split with the Data of the source. Its label stays.
func (r *Reader) reveal(split plugins.Split) (_ plugins.Split, err error) {
	if isConcealed(split) {
		if split.Data, err = r.crypter.decrypt(strings.Trim(string(split.Data), `"`)); err != nil {
			return split, fmt.Errorf("open %s: %w", split, err)
		}
	}
	return split, nil
}

// revealAt is reveal for a split and one of its positions.
func (r *Reader) revealAt(split plugins.Split, at plugins.Position) (plugins.Split, plugins.Position, error) {
	if isConcealed(split) && at != "" {
		text, err := r.crypter.decrypt(string(at))
		if err != nil {
			return split, "", fmt.Errorf("open %s: %w", split, err)
		}
		at = plugins.Position(text)
	}
	split, err := r.reveal(split)
	return split, at, err
}

// RowsAfter implements plugins.Divider.
func (r *Reader) RowsAfter(ctx context.Context, split plugins.Split, at plugins.Position, read int64) (int64, error) {
	divider, ok := plugins.As[plugins.Divider](r.inner)
	open, at, err := r.revealAt(split, at)
	if !ok || err != nil {
		return 0, err
	}
	rows, err := divider.RowsAfter(ctx, open, at, read)
	return rows, concealError(split, err)
}

// Divide implements plugins.Divider.
func (r *Reader) Divide(ctx context.Context, split plugins.Split, at plugins.Position, want int) ([]plugins.Split, error) {
	divider, ok := plugins.As[plugins.Divider](r.inner)
	open, at, err := r.revealAt(split, at)
	if err = errors.Join(err, r.compile()); !ok || err != nil {
		return nil, err
	}
	parts, err := divider.Divide(ctx, open, at, want)
	if err != nil {
		return nil, concealError(split, err)
	}
	for i, part := range r.conceal(parts) {
		if isConcealed(part) {
			parts[i].Label = fmt.Sprintf("%s, part %d of %d", split.Label, i+1, len(parts))
		}
	}
	return parts, nil
}

// concealError replaces the error of a look-up in a concealed split, because a server may quote the query.
func concealError(split plugins.Split, err error) error {
	if err != nil && isConcealed(split) {
		return fmt.Errorf("a look-up in %s has failed; its error may have values that the transform hides", split)
	}
	return err
}

// Splits implements plugins.Splitter.
func (r *Reader) Splits(ctx context.Context, want int) (splits []plugins.Split, err error) {
	if err := r.compile(); err != nil {
		return nil, err
	}
	splits = []plugins.Split{{Label: "everything", Rows: -1}}
	if splitter, ok := plugins.As[plugins.Splitter](r.inner); ok {
		if splits, err = splitter.Splits(ctx, want); err != nil {
			return nil, err
		}
	}
	for _, split := range splits {
		if _, err := r.tableOf(split); err != nil {
			return nil, err
		}
	}
	return r.conceal(splits), nil
}

// SourceInfo implements plugins.SourceDescriber, for splits that may be concealed.
func (r *Reader) SourceInfo() plugins.SourceInfo {
	source := plugins.SourceInfoOf(r.inner)
	info := source
	info.Table, info.Bounds = nil, nil // only a transform needs them
	if source.Explain != nil {
		info.Explain = func(split plugins.Split) (string, error) {
			if isConcealed(split) {
				return "not shown, because it may have values that the transform hides", nil
			}
			return source.Explain(split)
		}
	}
	if source.Key != nil {
		info.Key = func(split plugins.Split) (names []string) {
			if split, err := r.reveal(split); err == nil {
				names = r.keyInResult(source.Key(split))
			}
			return names
		}
	}
	if source.UniqueKey != nil {
		info.UniqueKey = func() []string { return r.keyInResult(source.UniqueKey()) }
	}
	if source.FindUniqueKey != nil {
		info.FindUniqueKey = func(ctx context.Context) ([]string, error) {
			key, err := source.FindUniqueKey(ctx)
			return r.keyInResult(key), err
		}
	}
	if source.Locations != nil {
		info.Locations = func(split plugins.Split) ([]string, error) {
			split, err := r.reveal(split)
			if err != nil {
				return nil, err
			}
			return source.Locations(split)
		}
	}
	return info
}

// Export implements plugins.Exporter.
func (r *Reader) Export(ctx context.Context, planned []plugins.Split, record func(string) error) (splits []plugins.Split, err error) {
	exporter, ok := plugins.As[plugins.Exporter](r.inner)
	if !ok {
		return planned, nil
	}
	if err := r.compile(); err != nil {
		return nil, err
	}
	splits = make([]plugins.Split, len(planned))
	for i := range planned {
		if splits[i], err = r.reveal(planned[i]); err != nil {
			return nil, err
		}
	}
	if splits, err = exporter.Export(ctx, splits, record); err != nil {
		return nil, err
	}
	return r.conceal(splits), nil
}

// Exported implements plugins.Exporter.
func (r *Reader) Exported(ctx context.Context, place string) ([]plugins.Leftover, error) {
	if exporter, ok := plugins.As[plugins.Exporter](r.inner); ok {
		return exporter.Exported(ctx, place)
	}
	return nil, nil
}

// RemoveExport implements plugins.Exporter.
func (r *Reader) RemoveExport(ctx context.Context, place string) error {
	if exporter, ok := plugins.As[plugins.Exporter](r.inner); ok {
		return exporter.RemoveExport(ctx, place)
	}
	return nil
}

// keyInResult returns the names that a key of the source has after the transforms. It returns nil if they hide a column of it.
func (r *Reader) keyInResult(key []string) (names []string) {
	if r.compile() == nil {
		names, _ = r.program.resultNames(key)
	}
	return names
}
