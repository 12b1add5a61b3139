package dataxweb

import "testing"

func TestLoginOfJavaIsDecrypted(t *testing.T) {
	const ofJava = "KUpLFzpHcs9ozO0K7ovVFg==" // from the KeyGenerator, the SHA1PRNG and the Cipher of a JDK
	for _, c := range [][3]string{{"the key of the test", ofJava, "test"}, {"another key", ofJava, ofJava}, {"any", "in clear text", "in clear text"}} {
		if got := newDecrypter(c[0]).decrypt(c[1]); got != c[2] {
			t.Errorf("%q gives %q", c, got)
		}
	}
}
