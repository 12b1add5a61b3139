package sftp

import (
	"slices"
	"strings"

	"golang.org/x/crypto/ssh"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// offer returns the algorithms that the client proposes. The first one that the server has is used.
func (o Options) offer() ssh.Algorithms {
	a := ssh.SupportedAlgorithms()
	// The group exchange comes last, because it fails with old servers that have only small groups.
	a.KeyExchanges = slices.DeleteFunc(a.KeyExchanges, func(name string) bool { return name == ssh.KeyExchangeDHGEXSHA256 })
	a.KeyExchanges = append(a.KeyExchanges, ssh.InsecureKeyExchangeDH14SHA1, ssh.KeyExchangeDHGEXSHA256)
	a.MACs = append(a.MACs, ssh.InsecureHMACSHA196)
	// These have the order of OpenSSH, so the first key is the one that ssh shows.
	a.HostKeys = []string{ssh.KeyAlgoED25519, ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521,
		ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256, ssh.KeyAlgoRSA}
	if !o.LegacyAlgorithms {
		return a
	}
	a.KeyExchanges = append(a.KeyExchanges, ssh.InsecureKeyExchangeDHGEXSHA1, ssh.InsecureKeyExchangeDH1SHA1)
	a.Ciphers = append(a.Ciphers, ssh.InsecureAlgorithms().Ciphers...)
	// The library cannot combine CBC with encrypt-then-MAC.
	isETM := func(name string) bool { return strings.Contains(name, "-etm@") }
	a.MACs = append(slices.DeleteFunc(a.MACs, isETM), ssh.HMACSHA256ETM, ssh.HMACSHA512ETM)
	return a
}

// noCommonAlgorithm explains a failed negotiation.
func noCommonAlgorithm(err *ssh.AlgorithmNegotiationError) error {
	all := Options{LegacyAlgorithms: true}.offer()
	for _, name := range slices.Concat(all.KeyExchanges, all.Ciphers) {
		if slices.Contains(err.RequestedAlgorithms, name) {
			return remote.Refuse(fsys.ErrUnsupported, `the server offers only weak algorithms (%s: %s): set "legacyAlgorithms": true to allow them`, err.What, name)
		}
	}
	if slices.Contains(err.RequestedAlgorithms, "ssh-dss") {
		return remote.Refuse(fsys.ErrUnsupported, "the server has only a DSA host key, which weft cannot use: its operator must add an RSA, ECDSA or Ed25519 key")
	}
	return remote.Refuse(fsys.ErrUnsupported, "%v: the server's operator must allow one of weft's algorithms", err)
}
