package dataxweb

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha1" //nolint:gosec // DataX-Web derives its key with it
	"encoding/base64"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// decrypter reads what DataX-Web has encrypted: AES in the mode ECB, with the padding of PKCS #5, in base64.
type decrypter struct{ block cipher.Block }

// newDecrypter takes the setting datasource.aes.key. The AES key is the first output of Java's SHA1PRNG with that seed.
func newDecrypter(key string) decrypter {
	state := sha1.Sum([]byte(key))         //nolint:gosec // see above
	output := sha1.Sum(state[:])           //nolint:gosec // see above
	block, _ := aes.NewCipher(output[:16]) // the size is valid
	return decrypter{block}
}

// cipherBytes returns nil for a text that cannot be encrypted, because it lacks that form.
func cipherBytes(text string) []byte {
	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(data) == 0 || len(data)%aes.BlockSize != 0 {
		return nil
	}
	return data
}

// decrypt returns the text itself if the key does not fit, as DataX-Web does.
func (d decrypter) decrypt(text string) string {
	data := cipherBytes(text)
	if data == nil {
		return text
	}
	for at := 0; at < len(data); at += aes.BlockSize {
		d.block.Decrypt(data[at:], data[at:])
	}
	last := data[len(data)-1]
	plain, isPadded := bytes.CutSuffix(data, bytes.Repeat([]byte{last}, int(last)))
	if last == 0 || last > aes.BlockSize || !isPadded || !utf8.Valid(plain) {
		return text
	}
	return string(plain)
}

// encryptedKeys are the settings of a reader or a writer that the wizard of DataX-Web fills from a data source.
var encryptedKeys = []string{"username", "password", "userName", "userPassword"}

// encryptedValues lists the logins that look encrypted.
func (d *Database) encryptedValues() (values []string) {
	add := func(text string) {
		if cipherBytes(text) != nil {
			values = append(values, text)
		}
	}
	for _, source := range d.dataSources {
		add(source["jdbc_username"])
		add(source["jdbc_password"])
	}
	for _, job := range d.jobs {
		root, _ := jsontree.Parse([]byte(job["job_json"]), jsontree.Lenient) // the translation reports the mistakes
		for _, side := range sidesOf(root) {
			for _, key := range encryptedKeys {
				add(textOf(side.Get("parameter").Get(key)))
			}
		}
	}
	return values
}

// NeedsKey reports whether a login is encrypted.
func (d *Database) NeedsKey() bool { return len(d.encryptedValues()) > 0 }

// checkKey refuses a key that decrypts none of the logins.
func (d *Database) checkKey(with decrypter) error {
	values := d.encryptedValues()
	for _, text := range values {
		if with.decrypt(text) != text {
			return nil
		}
	}
	if len(values) == 0 {
		return nil
	}
	return refuse("decrypt the logins", "give the value of datasource.aes.key in application.yml of datax-admin. Nothing was written",
		"the key fits none of the %d encrypted values", len(values))
}
