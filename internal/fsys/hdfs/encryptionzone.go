package hdfs

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"math/bits"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/credstore"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/kms"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// KMS returns the client of the server that has the keys of the encryption zones. It is closed with the file system. The
// error matches kms.ErrNoProvider if there is no such server.
func (f *FS) KMS(ctx context.Context) (*kms.Client, error) {
	if client := f.kms.Load(); client != nil {
		return client, nil
	}
	uri, err := f.keyProvider(ctx)
	if err != nil {
		return nil, err
	}
	provider, err := kms.ParseProvider(uri)
	if err != nil {
		return nil, err
	}
	o := kms.Options{Conf: f.conf, User: f.opts.User, RetryFor: f.opts.RPC.RetryFor}
	if o.Identity, err = f.opts.Login.For(f.conf); err != nil {
		return nil, err
	}
	if provider.UsesTLS() {
		if o.TLS, err = credstore.TLS(f.conf.String(hadoopconf.Truststore, "")); err != nil {
			return nil, &krb.Error{Text: fmt.Sprintf("connect to %s: %v", uri, err),
				Hint: "correct " + hadoopconf.Truststore + "; every node needs the file"}
		}
	}
	client, err := kms.New(provider, o)
	if err != nil {
		return nil, err
	}
	f.kms.CompareAndSwap(nil, client)
	return f.kms.Load(), nil
}

// keyProvider is the URI that the NameNode names, else that of the site files; empty if there are no encryption zones.
func (f *FS) keyProvider(ctx context.Context) (string, error) {
	d, err := f.serverDefaults(ctx)
	return cmp.Or(d.KeyProvider, f.conf.String("hadoop.security.key.provider.path", "")), err
}

// checkZone finds out whether the user can get the keys of files at a path. The KMS has no call for that question, so it is
// asked to decrypt a key of zeros.
func (f *FS) checkZone(ctx context.Context, name string) error {
	if uri, err := f.keyProvider(ctx); err != nil || uri == "" {
		return err
	}
	zone, err := f.nn.Zone(ctx, name)
	if err != nil || zone == nil {
		return nil // the NameNode tells only users who may read the folder
	}
	zone.ZoneKeyVersion, zone.EncryptedKey, zone.IV = zone.ZoneKey+"@0", make([]byte, aes.BlockSize), make([]byte, aes.BlockSize)
	_, err = f.cipherOf(ctx, zone)
	if errors.As(err, new(*kms.Refusal)) && !errors.Is(err, fs.ErrPermission) {
		return nil // the KMS refuses the zeros, not the user
	}
	return err
}

// cipherOf gets the key of a file from the KMS. It returns nil for a file that is not encrypted.
func (f *FS) cipherOf(ctx context.Context, e *nn.Encryption) (*fileCipher, error) {
	if e == nil {
		return nil, nil
	}
	if !e.AES || len(e.IV) != aes.BlockSize {
		return nil, fmt.Errorf("%w: the cipher of the encryption zone is not AES/CTR/NoPadding", fsys.ErrUnsupported)
	}
	client, err := f.KMS(ctx)
	if err != nil {
		return nil, keyError(e.ZoneKey, err)
	}
	key, err := client.Decrypt(ctx, *e)
	if err != nil {
		return nil, keyError(e.ZoneKey, err)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, keyError(e.ZoneKey, err)
	}
	return &fileCipher{block: block, iv: e.IV}, nil
}

// keyError makes an error of the KMS match the sentinels of fsys and io/fs. Its text says what to do.
func keyError(zoneKey string, err error) error {
	var login *krb.Error
	switch {
	case errors.Is(err, kms.ErrNoProvider):
		err = fmt.Errorf("%w: %w", fsys.ErrUnsupported, err)
	case errors.Is(err, kms.ErrUnavailable):
		err = fmt.Errorf("%w: %w: %w", fsys.ErrGaveUp, fsys.ErrUnavailable, err)
	case errors.As(err, &login) && !login.Temporary:
		err = fmt.Errorf("%w: %v; %s", fs.ErrPermission, err, login.Hint)
	case errors.Is(err, fs.ErrPermission):
		err = fmt.Errorf("%w; the user needs a valid login, and key.acl.%s.DECRYPT_EEK in kms-acls.xml", err, zoneKey)
	}
	return fmt.Errorf("key %q of the encryption zone: %w", zoneKey, err)
}

// fileCipher encrypts and decrypts one file: AES in counter mode, as CryptoOutputStream of Hadoop.
type fileCipher struct {
	block  cipher.Block
	iv     []byte
	stream cipher.Stream
	next   int64 // the offset at which stream continues
}

// apply encrypts or decrypts, in place, the bytes that the file has at an offset. A nil cipher leaves them as they are.
func (c *fileCipher) apply(p []byte, offset int64) {
	if c == nil {
		return
	}
	if c.stream == nil || c.next != offset {
		low, carry := bits.Add64(binary.BigEndian.Uint64(c.iv[8:]), uint64(offset/aes.BlockSize), 0)
		counter := binary.BigEndian.AppendUint64(nil, binary.BigEndian.Uint64(c.iv)+carry)
		c.stream = cipher.NewCTR(c.block, binary.BigEndian.AppendUint64(counter, low))
		skipped := make([]byte, offset%aes.BlockSize)
		c.stream.XORKeyStream(skipped, skipped)
	}
	c.stream.XORKeyStream(p, p)
	c.next = offset + int64(len(p))
}
