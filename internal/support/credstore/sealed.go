package credstore

import (
	"crypto/cipher"
	"crypto/des"
	"crypto/md5"
	"encoding/asn1"
	"errors"
	"fmt"
	"slices"
)

// sealAlgorithm is how Java encrypts the secrets of a JCEKS keystore.
const sealAlgorithm = "PBEWithMD5AndTripleDES"

// maxIterations is the largest count that Java accepts, too.
const maxIterations = 5_000_000

// sealedObject is a secret as it is stored: a javax.crypto.SealedObject.
type sealedObject struct {
	algorithm  string
	parameters []byte // DER: salt and number of iterations
	content    []byte // an encrypted javax.crypto.spec.SecretKeySpec
}

func readSealedObject(r *reader) sealedObject {
	object := readObject(r)
	var s sealedObject
	s.algorithm, _ = object["sealAlg"].(string)
	s.parameters, _ = object["encodedParams"].([]byte)
	s.content, _ = object["encryptedContent"].([]byte)
	return s
}

// open decrypts the secret.
func (s sealedObject) open(password string) (string, error) {
	if s.algorithm != sealAlgorithm {
		return "", fmt.Errorf("it is encrypted with %q; weft knows %s", s.algorithm, sealAlgorithm)
	}
	var parameters struct {
		Salt       []byte
		Iterations int
	}
	rest, err := asn1.Unmarshal(s.parameters, &parameters)
	if err != nil || len(rest) > 0 || len(parameters.Salt) != 8 || parameters.Iterations < 1 || parameters.Iterations > maxIterations {
		return "", errors.New("the parameters of its encryption are damaged")
	}
	clear, err := decrypt(s.content, password, [8]byte(parameters.Salt), parameters.Iterations)
	if err != nil {
		return "", err
	}
	r := &reader{data: clear}
	key, ok := readObject(r)["key"].([]byte)
	if r.err != nil || !ok {
		return "", errors.New("it was decrypted, but is not a secret key")
	}
	return string(key), nil
}

// decrypt is PBEWithMD5AndTripleDES, which exists only in Java: two chains of MD5, one for each
// half of the salt, give a key of 24 bytes and the 8 bytes of the initialisation vector.
func decrypt(content []byte, password string, salt [8]byte, iterations int) ([]byte, error) {
	if [4]byte(salt[:4]) == [4]byte(salt[4:]) {
		slices.Reverse(salt[:4])
	}
	secret := make([]byte, 0, len(password))
	for _, char := range password {
		secret = append(secret, byte(char&0x7f))
	}
	var derived []byte
	for _, half := range [][]byte{salt[:4], salt[4:]} {
		chain := append(slices.Clone(half), secret...)
		for range iterations {
			sum := md5.Sum(chain)
			chain = append(append(chain[:0], sum[:]...), secret...)
		}
		derived = append(derived, chain[:md5.Size]...)
	}
	block, err := des.NewTripleDESCipher(derived[:24])
	if err != nil {
		return nil, err
	}
	if len(content) == 0 || len(content)%des.BlockSize != 0 {
		return nil, errors.New("its encrypted content is damaged")
	}
	clear := make([]byte, len(content))
	cipher.NewCBCDecrypter(block, derived[24:]).CryptBlocks(clear, content)
	padding := int(clear[len(clear)-1])
	if padding < 1 || padding > des.BlockSize {
		return nil, errors.New("its password differs from that of the keystore")
	}
	return clear[:len(clear)-padding], nil
}
