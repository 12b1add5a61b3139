package krb

import (
	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/types"
)

// password is the secret of a principal without a keytab.
type password struct {
	text  string
	name  types.PrincipalName
	realm string
}

func (p *password) types(allowed []int32) []int32 { return allowed }

// keys derives the key with the salt that the KDC has named.
func (p *password) keys(enctype int32, hints types.PADataSequence) []types.EncryptionKey {
	key, _, err := crypto.GetKeyFromPassword(p.text, p.name, p.realm, enctype, hints)
	if err != nil {
		return nil
	}
	return []types.EncryptionKey{key}
}
