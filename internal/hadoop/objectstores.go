package hadoop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/internal/fsys/s3"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// storeOptions lets object stores wait as long as HDFS does, and ask the credential providers.
func storeOptions(conf *hadoopconf.Conf, lookup hadoopconf.LookupEnv, o hdfs.Options) s3.Options {
	return s3.Options{Env: lookup, RetryFor: o.RPC.RetryFor, Log: o.RPC.Logger,
		Secrets: func(ctx context.Context, providers []string) (map[string]string, error) {
			return storeSecrets(ctx, conf, lookup, o, providers)
		}}
}

// storeSecrets implements s3.Options.Secrets. The first provider that has an alias wins.
func storeSecrets(ctx context.Context, conf *hadoopconf.Conf, lookup hadoopconf.LookupEnv, o hdfs.Options, providers []string) (_ map[string]string, err error) {
	password, err := keystorePassword(conf, lookup)
	if err != nil {
		return nil, err
	}
	o.RPC.RetryFor = cmp.Or(o.RPC.RetryFor, RetryTimeout)
	files := fsys.NewOpener(conf.DefaultFS(), fileSchemes(conf, o))
	defer func() { err = errors.Join(err, files.Close()) }()
	secrets := make(map[string]string)
	for _, provider := range providers {
		if at, err := keystoreLocation(provider); err == nil && fsys.IsObjectScheme(at[:strings.IndexByte(at, ':')]) {
			continue // it would need the keys that it holds; Hadoop leaves it out, too
		}
		store, err := openKeystore(ctx, files, provider, password)
		if errors.Is(err, fs.ErrNotExist) { // Hadoop treats it as empty
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("credential provider %s: %w", provider, err)
		}
		for _, alias := range store.Aliases() {
			if name := strings.ToLower(alias); s3.IsSecretKey(name) && secrets[name] == "" {
				if secrets[name], err = store.Secret(alias); err != nil {
					return nil, fmt.Errorf("credential provider %s: %w", provider, err)
				}
			}
		}
	}
	return secrets, nil
}

// ExportStoreAccess returns the endpoints, credentials and certificates for object stores that only this machine has;
// nil if there are none. The result is a secret. A node passes it to StoreEnviron.
func (f *FileSystems) ExportStoreAccess(ctx context.Context) ([]byte, error) {
	f.mu.Lock()
	conf, err := f.hadoop()
	options := f.options
	f.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return s3.Export(ctx, conf, storeOptions(conf, f.lookup, options))
}

// StoreEnviron returns environ and the result of ExportStoreAccess, which may be empty. File systems that look up
// their variables in it reach the stores as the submitting machine does. It must not become the environment of a process.
func StoreEnviron(environ []string, access []byte) []string {
	if len(access) == 0 {
		return environ
	}
	return append([]string{s3.AccessVariable + "=" + string(access)}, environ...)
}

// SiteDocument returns conf as one site file for the nodes. It lacks the keys that ExportStoreAccess carries.
func SiteDocument(conf *hadoopconf.Conf) ([]byte, error) {
	return conf.Document(s3.IsSecretKey)
}
