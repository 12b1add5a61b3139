package krb

import (
	"cmp"
	"encoding/hex"

	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/types"
)

// password is the secret of a principal without a keytab.
type password struct {
	text string
	salt string // unless the KDC names another
}

func (p *password) types(allowed []int32) []int32 { return allowed }

func (p *password) keys(enctype int32, hints types.PADataSequence) []types.EncryptionKey {
	cipher, err := crypto.GetEtype(enctype)
	if err != nil {
		return nil
	}
	salt, rounds := p.salt, cipher.GetDefaultStringToKeyParams()
	for _, k := range keysOfKDC(hints) {
		if k.EType == enctype {
			salt, rounds = cmp.Or(k.Salt, salt), cmp.Or(hex.EncodeToString(k.S2KParams), rounds)
		}
	}
	key, err := cipher.StringToKey(p.text, salt, rounds)
	if err != nil {
		return nil
	}
	return []types.EncryptionKey{{KeyType: enctype, KeyValue: key}}
}
