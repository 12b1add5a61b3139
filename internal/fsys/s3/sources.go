package s3

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// JobOrigin is the origin of the keys that a job sets. They win over credential providers.
const JobOrigin = "the job's hadoopConfig"

const providerPath = "hadoop.security.credential.provider.path"

// value is a setting and the place where the user wrote it. An empty text means that it is not set.
type value struct{ text, origin string }

func (v value) or(other value) value {
	if v.text != "" {
		return v
	}
	return other
}

// sources are the places that hold the settings of a bucket.
type sources struct {
	vendor         *vendor
	scheme, bucket string
	conf           *hadoopconf.Conf
	options        Options
	// carried comes from the submitting machine. It is nil there.
	carried  *access
	profiles func() (profiles, error)

	mu       sync.Mutex
	keystore map[string]string // nil until the providers have answered
}

func newSources(scheme, bucket string, conf *hadoopconf.Conf, o Options) (_ *sources, err error) {
	s := &sources{vendor: vendorOfScheme(scheme), scheme: scheme, bucket: bucket, conf: conf, options: o}
	s.profiles = sync.OnceValues(s.readProfiles)
	s.carried, err = readAccess(o.Env)
	return s, err
}

// levels returns the prefixes of the keys, first that of the bucket.
func (s *sources) levels() []string {
	return []string{s.vendor.prefix + "bucket." + s.bucket + ".", s.vendor.prefix}
}

// key returns the first of the keys that is set. They are given without the vendor's prefix.
func (s *sources) key(keys ...string) value {
	for _, level := range s.levels() {
		for _, key := range keys {
			if v := s.wholeKey(level + key); v.text != "" {
				return v
			}
		}
	}
	return value{}
}

func (s *sources) wholeKey(key string) value {
	if text, ok := s.conf.Lookup(key); ok {
		return value{text, key + " in " + s.conf.Origin(key)}
	}
	if s.carried != nil && s.carried.Keys[strings.ToLower(key)] != "" {
		return value{s.carried.Keys[strings.ToLower(key)], key + " of the submitting machine"}
	}
	return value{}
}

// flag returns a key that is true or false.
func (s *sources) flag(byDefault bool, keys ...string) (bool, error) {
	v := s.key(keys...)
	if v.text == "" {
		return byDefault, nil
	}
	on, err := strconv.ParseBool(strings.ToLower(v.text))
	if err != nil {
		return false, fmt.Errorf("%s is %q; write true or false", v.origin, v.text)
	}
	return on, nil
}

// secret is wholeKey for a key that a credential provider may have. As in Hadoop, the provider wins over a site file.
func (s *sources) secret(ctx context.Context, key string) (value, error) {
	if s.conf.Origin(key) != JobOrigin {
		keystore, err := s.askProviders(ctx)
		if text := keystore[strings.ToLower(key)]; text != "" || err != nil {
			return value{text, key + " in a credential provider"}, err
		}
	}
	v := s.wholeKey(key)
	if strings.Contains(v.text, "${") {
		return value{}, fmt.Errorf("%s refers to a variable that is not set", v.origin)
	}
	return v, nil
}

func (s *sources) askProviders(ctx context.Context) (_ map[string]string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.keystore != nil || s.options.Secrets == nil {
		return s.keystore, nil
	}
	var providers []string
	for _, level := range append(s.levels(), "hadoop.") {
		key := level + strings.TrimPrefix(providerPath, "hadoop.")
		if s.carried == nil || !s.carried.HasKeystores || s.conf.Origin(key) == JobOrigin {
			providers = append(providers, s.conf.Strings(key)...)
		}
	}
	if len(providers) > 0 {
		s.keystore, err = s.options.Secrets(ctx, providers)
	}
	return s.keystore, err
}

// own returns a variable of this process.
func (s *sources) own(name string) string {
	text, _ := s.options.Env(name)
	return text
}

// variable returns the first of the variables that is set. Those of this process win over those of the submitting machine.
func (s *sources) variable(names ...string) value {
	for _, name := range names {
		if text := s.own(name); text != "" {
			return value{text, name}
		}
	}
	for _, name := range names {
		if s.carried != nil && s.carried.Variables[name] != "" {
			return value{s.carried.Variables[name], name + " of the submitting machine"}
		}
	}
	return value{}
}

// encryptionKey returns the key for KMS or SSE-C. It may read keystores.
func (s *sources) encryptionKey() (value, error) {
	for _, level := range s.levels() {
		for _, key := range s.vendor.keyOfKMS {
			// The keystores have their own time limit.
			if v, err := s.secret(context.Background(), level+key); v.text != "" || err != nil {
				return v, err
			}
		}
	}
	return value{}, nil
}
