package krb

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/types"
)

// loadKeytab reads a keytab. It hides the parse errors of gokrb5, because they quote the file with its keys.
func loadKeytab(path string) (kt *keytab.Keytab, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = errDamaged
		}
	}()
	kt, err = keytab.Load(path)
	if err != nil && !errors.As(err, new(*fs.PathError)) {
		return nil, errDamaged
	}
	return kt, err
}

// ownKeys is a keytab with the keys of one principal.
type ownKeys struct{ *keytab.Keytab }

// readKeytab reads the keys of the login's principal.
func (l *Login) readKeytab() (ownKeys, error) {
	own := ownKeys{keytab.New()}
	kt, err := loadKeytab(l.keytab)
	if err != nil {
		return own, &Error{Text: fmt.Sprintf("read keytab %s: %v", l.keytab, err), Hint: "klist -k -t " + l.keytab + " shows what is in it"}
	}
	var others []string
	for _, e := range kt.Entries {
		if name := principalName(e.Principal.Components, e.Principal.Realm); name == l.Principal() {
			own.Entries = append(own.Entries, e)
		} else {
			others = append(others, name)
		}
	}
	if len(own.Entries) == 0 {
		return own, &Error{Text: fmt.Sprintf("keytab %s has no key of %s, only of: %s", l.keytab, l.Principal(), strings.Join(slices.Compact(others), ", ")),
			Hint: "name one of these principals, or another keytab"}
	}
	return own, nil
}

// types returns the allowed types that have a key. Those of the highest key version come first, because older keys of a
// stronger type may be left in the file.
func (k ownKeys) types(allowed []int32) []int32 {
	versions := map[int32]uint32{}
	for _, e := range k.Entries {
		versions[e.Key.KeyType] = max(versions[e.Key.KeyType], e.KVNO)
	}
	own := slices.DeleteFunc(slices.Clone(allowed), func(id int32) bool { _, ok := versions[id]; return !ok })
	slices.SortStableFunc(own, func(a, b int32) int { return cmp.Compare(versions[b], versions[a]) })
	return own
}

// keys returns the key with the highest version, which kinit takes, and then the others from the last written to the first.
func (k ownKeys) keys(enctype int32, _ types.PADataSequence) (keys []types.EncryptionKey) {
	type candidate struct {
		key     types.EncryptionKey
		version uint32
		written time.Time
	}
	var all []candidate
	for _, e := range k.Entries {
		if e.Key.KeyType == enctype {
			all = append(all, candidate{e.Key, e.KVNO, e.Timestamp})
		}
	}
	if len(all) == 0 {
		return nil
	}
	keys = append(keys, slices.MaxFunc(all, func(a, b candidate) int { return cmp.Compare(a.version, b.version) }).key)
	slices.SortStableFunc(all, func(a, b candidate) int { return a.written.Compare(b.written) })
	for _, c := range slices.Backward(all) {
		if !slices.ContainsFunc(keys, func(key types.EncryptionKey) bool { return bytes.Equal(key.KeyValue, c.key.KeyValue) }) {
			keys = append(keys, c.key)
		}
	}
	return keys
}

// Export returns what another process needs to log in as this principal: a secret keytab with only its keys, and a merged
// krb5.conf. Both are empty for a login with a ticket cache.
func (l *Login) Export() (keys, conf []byte, err error) {
	if l.keytab == "" {
		return nil, nil, nil
	}
	own, err := l.readKeytab()
	if err != nil {
		return nil, nil, err
	}
	keys, err = own.Marshal()
	return keys, l.conf.text(), err
}

// PrincipalOf returns the principal of an exported keytab.
func PrincipalOf(file string) (string, error) {
	kt, err := loadKeytab(file)
	if err != nil {
		return "", fmt.Errorf("read keytab %s: %w", file, err)
	}
	if len(kt.Entries) == 0 {
		return "", fmt.Errorf("keytab %s is empty", file)
	}
	return principalName(kt.Entries[0].Principal.Components, kt.Entries[0].Principal.Realm), nil
}
