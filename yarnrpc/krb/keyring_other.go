//go:build !linux

package krb

func readKeyring(name string) ([]byte, error) {
	return nil, &Error{Text: "the ticket cache is KEYRING:" + name + ", and only Linux has keyrings", Hint: useFileCache()}
}
