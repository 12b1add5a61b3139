package nn

import (
	"context"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
)

const (
	encryptionZones = 2 // CryptoProtocolVersionProto
	suiteAES        = 2 // CipherSuiteProto: AES/CTR/NoPadding
)

// Encryption says how a file of an encryption zone is encrypted (FileEncryptionInfo).
type Encryption struct {
	// AES is true for AES in counter mode. The only other cipher of Hadoop is SM4.
	AES bool
	// EncryptedKey is the key of the file, which the KMS can decrypt. IV is the counter of the first byte.
	EncryptedKey, IV []byte
	// ZoneKey and ZoneKeyVersion name the key that has encrypted it.
	ZoneKey, ZoneKeyVersion string
}

func encryptionOf(p *pb.FileEncryptionInfoProto) *Encryption {
	if p == nil {
		return nil
	}
	return &Encryption{AES: p.GetSuite() == suiteAES && p.GetCryptoProtocolVersion() == encryptionZones,
		EncryptedKey: p.Key, IV: p.Iv, ZoneKey: p.GetKeyName(), ZoneKeyVersion: p.GetEzKeyVersionName()}
}

// Zone returns the encryption zone of a path, or nil if there is none. Only AES and ZoneKey are set.
func (c *Client) Zone(ctx context.Context, path string) (*Encryption, error) {
	var resp pb.GetEZForPathResponseProto
	if err := c.callPath(ctx, "getEZForPath", path, &pb.GetEZForPathRequestProto{Src: &path}, &resp); err != nil || resp.Zone == nil {
		return nil, err
	}
	return &Encryption{AES: resp.Zone.GetSuite() == suiteAES, ZoneKey: resp.Zone.GetKeyName()}, nil
}
