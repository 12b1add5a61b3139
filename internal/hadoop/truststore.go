package hadoop

import (
	"crypto/tls"
	"crypto/x509"

	"github.com/weft-hadoop/weft/internal/support/credstore"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// certificatesPrefix and the name of a truststore are the key of its certificates, as PEM.
const certificatesPrefix = "weft.certificates."

// keepCertificates copies the certificates of a truststore into conf, so that the nodes need neither the file nor its
// password. It ignores failures, which trust reports if the truststore is used.
func keepCertificates(conf *hadoopconf.Conf, file, password string) {
	if _, kept := conf.Lookup(certificatesPrefix + file); kept || file == "" {
		return
	}
	if text, err := credstore.Certificates(file, password); err == nil {
		conf.Set(certificatesPrefix+file, string(text), file)
	}
}

// trust returns the TLS settings for a truststore of Hive. Without one they trust the certificates of the system, and those
// of Hadoop's truststore if it can be read.
func trust(conf *hadoopconf.Conf, file, password string) (*tls.Config, error) {
	roots := x509.NewCertPool()
	if file == "" {
		if system, err := x509.SystemCertPool(); err == nil {
			roots = system
		}
		text, _ := credstore.Certificates(conf.String(hadoopconf.Truststore, ""), "")
		roots.AppendCertsFromPEM(text)
	} else if text, kept := conf.Lookup(certificatesPrefix + file); kept {
		roots.AppendCertsFromPEM([]byte(text))
	} else if text, err := credstore.Certificates(file, password); err == nil {
		roots.AppendCertsFromPEM(text)
	} else {
		return nil, err
	}
	return &tls.Config{RootCAs: roots}, nil
}
