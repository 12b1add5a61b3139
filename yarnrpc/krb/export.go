package krb

import (
	"fmt"
	"strings"

	"github.com/jcmturner/gokrb5/v8/keytab"
)

// Export returns what another process needs to log in as this principal: a secret keytab with only its keys, and a merged
// krb5.conf. Both are empty for a login with a ticket cache.
func (l *Login) Export() (keys, conf []byte, err error) {
	if l.keytab == "" {
		return nil, nil, nil
	}
	kt, err := loadKeytab(l.keytab)
	if err != nil {
		return nil, nil, l.unreadable(err)
	}
	own := keytab.New()
	for _, e := range kt.Entries {
		if principalName(e.Principal.Components, e.Principal.Realm) == l.principal {
			own.Entries = append(own.Entries, e)
		}
	}
	keys, err = own.Marshal()
	return keys, l.conf.text, err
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

func principalName(components []string, realm string) string {
	return strings.Join(components, "/") + "@" + realm
}
