package kubernetes

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// secretFiles returns the data of the two Secrets that the client makes: that of all pods, and that of the master. It gets the
// tokens of the run, and completes l. isChecked says that the session has checked the job against its servers.
func secretFiles(ctx context.Context, s *backend.Session, l *launch, spec *job.Spec, isChecked bool) (shared, master map[string][]byte, err error) {
	shared, master = map[string][]byte{}, map[string][]byte{}
	services := backend.Locations(spec, s.Registry)
	cluster, err := hadoop.Open(hadoop.Options{Env: s.Getenv, Login: s.Login, RetryFor: hadoop.RetryTimeout, HiveServer: s.Site.Hive.JDBCURL, Log: s.Log,
		MayLackSite: !s.Files.Configured(), NeedsKerberos: s.Files.NeedsKerberos(services)})
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, cluster.Close()) }()
	cluster.OmitYARN()
	cluster.KeepCertificates(services)
	if isChecked {
		services = s.Files.Needed(services)
	}
	if shared[siteFile], err = hadoop.SiteDocument(cluster.Conf); err != nil {
		return nil, nil, err
	}
	keytab, krb5, err := cluster.Keytab()
	if err != nil {
		return nil, nil, err
	}
	if l.Format, l.User, l.HasKeytab = launchFormat, cluster.User, keytab != nil; l.HasKeytab {
		master[hadoop.KeytabFile], master[hadoop.Krb5File] = keytab, krb5
	}
	credentials, err := tokensOfRun(ctx, s, cluster, slices.Concat(services, backend.LocationsOf(l.Folder)), l.HasKeytab, spec)
	if err != nil {
		return nil, nil, err
	}
	credentials.SetSecret(hadoop.SecretMaster, job.NewKey())
	master[credentialsFile] = credentials.Encode()
	if backend.MayUseStores(spec, s.Registry, l.Folder, cluster.Conf.DefaultFS()) {
		stores, err := s.Files.ExportStoreAccess(ctx)
		if err != nil {
			return nil, nil, err
		}
		master[storesFile] = append([]byte{}, stores...)
	}
	shared[launchFile], err = json.Marshal(l)
	return shared, master, err
}

// longRun is the longest usual duration of a run. It is below the usual renew interval of tokens, which is a day.
const longRun = 12 * time.Hour

// tokensOfRun gets the tokens of a run, and warns if the run will probably outlive them.
func tokensOfRun(ctx context.Context, s *backend.Session, cluster *hadoop.Cluster, services []hadoop.Location, hasKeytab bool, spec *job.Spec) (*token.Credentials, error) {
	issuers, err := cluster.Issuers(ctx, services...)
	if err != nil {
		return nil, err
	}
	tokens, err := cluster.DelegationTokens(ctx, issuers)
	if err != nil || hasKeytab {
		return tokens.Credentials(), err
	}
	if end, service := tokens.RenewOnce(ctx, issuers); !end.IsZero() && (spec.Repeats() || time.Until(end) < max(longRun, time.Duration(spec.Setting.Timeout.Run))) {
		s.Log.Warn("the run fails if it lasts longer than its tokens; with --principal and --keytab it gets new ones",
			"end", end.UTC().Format(time.RFC3339), "service", service)
	}
	return tokens.Credentials(), nil
}
