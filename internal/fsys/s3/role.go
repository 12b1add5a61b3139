package s3

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// role is a role to assume at the Security Token Service.
type role struct{ arn, session, externalID, policy, origin string }

// assumedRole returns the provider for Hadoop's AssumedRoleCredentialProvider.
func (k *keyFinder) assumedRole() ([]provider, error) {
	arn, classes := k.key("assumed.role.arn"), k.key("assumed.role.credentials.provider")
	if arn.text == "" {
		return nil, fmt.Errorf("%sassumed.role.arn is not set", k.vendor.prefix)
	}
	if strings.Contains(classes.text, "AssumedRoleCredentialProvider") {
		return nil, fmt.Errorf("%s needs the role to assume the role", classes.origin)
	}
	chain, err := k.chain(classes)
	r := role{arn.text, k.key("assumed.role.session.name").text, k.key("assumed.role.external.id").text, k.key("assumed.role.policy").text, arn.origin}
	return []provider{func(ctx context.Context) (keys, error) {
		base, _, err := first(ctx, chain)
		if err != nil {
			return keys{}, err
		}
		return k.assume(ctx, r, base)
	}}, err
}

func (k *keyFinder) fromWebIdentity(ctx context.Context) (keys, error) {
	const variable = "AWS_WEB_IDENTITY_TOKEN_FILE"
	if k.own(variable) == "" {
		return keys{}, nil
	}
	return k.assumeWithToken(ctx, role{arn: k.own("AWS_ROLE_ARN"), session: k.own("AWS_ROLE_SESSION_NAME"), origin: variable}, k.own(variable))
}

func (k *keyFinder) assume(ctx context.Context, r role, base keys) (keys, error) {
	if base.ID == "" {
		return keys{}, fmt.Errorf("there are no credentials with which to assume the role %s (%s)", r.arn, r.origin)
	}
	return k.askTokenService(ctx, r, func(endpoint, region string) credentials.Provider {
		return &credentials.STSAssumeRole{STSEndpoint: endpoint, Options: credentials.STSAssumeRoleOptions{
			AccessKey: base.ID, SecretKey: base.Secret, SessionToken: base.Token, Location: region,
			RoleARN: r.arn, RoleSessionName: cmp.Or(r.session, "weft"), ExternalID: r.externalID, Policy: r.policy}}
	})
}

// assumeWithToken reads the file each time, because Kubernetes replaces it.
func (k *keyFinder) assumeWithToken(ctx context.Context, r role, file string) (keys, error) {
	token, err := os.ReadFile(file)
	if err != nil {
		return keys{}, fmt.Errorf("web identity of %s: %w", r.origin, err)
	}
	return k.askTokenService(ctx, r, func(endpoint, _ string) credentials.Provider {
		return &credentials.STSWebIdentity{STSEndpoint: endpoint, RoleARN: r.arn,
			GetWebIDTokenExpiry: func() (*credentials.WebIdentityToken, error) {
				return &credentials.WebIdentityToken{Token: strings.TrimSpace(string(token))}, nil
			}}
	})
}

func (k *keyFinder) askTokenService(ctx context.Context, r role, request func(endpoint, region string) credentials.Provider) (_ keys, err error) {
	region := cmp.Or(k.key("assumed.role.sts.endpoint.region").text, k.settings.region)
	endpoint := k.settings.endpoint // a private store has the service at its own address
	if named := k.key("assumed.role.sts.endpoint").or(k.variable("AWS_ENDPOINT_URL_STS")); named.text != "" {
		if endpoint, err = parseEndpoint(named, true); err != nil {
			return keys{}, err
		}
		if region = cmp.Or(regionOfHost(endpoint.Hostname()), region); endpoint.Host == "sts.amazonaws.com" {
			region = "us-east-1"
		}
	} else if k.settings.cloud == amazon {
		endpoint = amazonURL("sts", region)
	}
	watch := &outageWatch{RoundTripper: k.transport}
	got, err := request(endpoint.String(), region).RetrieveWithCredContext(
		&credentials.CredContext{Context: ctx, Client: &http.Client{Transport: watch, Timeout: 30 * time.Second}})
	if err != nil && (watch.failed || strings.Contains(err.Error(), "Rate exceeded")) {
		err = fmt.Errorf("%w: %w", errKeysUnavailable, err)
	}
	if err == nil && got.AccessKeyID == "" {
		err = fmt.Errorf("%s sends no keys", endpoint)
	}
	if err != nil {
		return keys{}, fmt.Errorf("assume the role %s (%s): %w", r.arn, r.origin, err)
	}
	return keys{got.AccessKeyID, got.SecretAccessKey, got.SessionToken, got.Expiration, fmt.Sprintf("the role %s (%s)", r.arn, r.origin)}, nil
}

// outageWatch notes whether a request failed in a way that may pass.
type outageWatch struct {
	http.RoundTripper
	failed bool
}

func (w *outageWatch) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := w.RoundTripper.RoundTrip(req)
	w.failed = err != nil || resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests
	return resp, err
}
