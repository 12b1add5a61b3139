package s3

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"
)

// metadataVariable replaces the address of the metadata service, in every cloud.
const metadataVariable = "AWS_EC2_METADATA_SERVICE_ENDPOINT"

// metadataService tells a machine the keys of its role.
type metadataService struct {
	url string
	// roles is the path of the role's name, below which the keys are. Without roles they are at the path keys.
	roles, keys string
	// tokenHeader is set if the service may ask for a token of a session.
	tokenHeader string
}

// errNoService says that nothing accepts connections at an address.
var errNoService = errors.New("no connection")

// askLocalService sends a request to a service beside this machine, never through a proxy.
func askLocalService(ctx context.Context, method, location string, header http.Header) (status int, body []byte, _ error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, location, nil)
	if err != nil {
		return 0, nil, err
	}
	req.Header = header
	dialer := net.Dialer{Timeout: 2 * time.Second}
	resp, err := testGuard{&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}}.RoundTrip(req)
	if isDialError(err) {
		err = errNoService
	}
	if err == nil {
		defer resp.Body.Close()
		if body, err = io.ReadAll(io.LimitReader(resp.Body, 1<<20)); resp.StatusCode >= 500 || resp.StatusCode == http.StatusTooManyRequests {
			err = errors.New(resp.Status)
		}
	}
	if err != nil {
		return 0, nil, fmt.Errorf("%w: %s: %w", errKeysUnavailable, req.URL.Host, err)
	}
	return resp.StatusCode, body, nil
}

func (k *keyFinder) fromMachine(ctx context.Context) (keys, error) {
	if strings.EqualFold(k.variable("AWS_EC2_METADATA_DISABLED").text, "true") {
		return keys{}, nil
	}
	service, header := k.vendor.metadata, http.Header{}
	base := strings.TrimSuffix(cmp.Or(k.own(metadataVariable), service.url), "/")
	if service.tokenHeader != "" {
		// Without a token the older protocol may still work, as in a container that the answer does not reach.
		status, token, err := askLocalService(ctx, "PUT", base+"/latest/api/token", http.Header{service.tokenHeader + "-Ttl-Seconds": {"60"}})
		if errors.Is(err, errNoService) {
			return keys{}, nil
		}
		if status == http.StatusOK {
			header.Set(service.tokenHeader, string(token))
		}
	}
	status, body, err := askLocalService(ctx, "GET", base+cmp.Or(service.roles, service.keys), header)
	if status == http.StatusOK && service.roles != "" {
		name, _, _ := strings.Cut(strings.TrimSpace(string(body)), "\n")
		status, body, err = askLocalService(ctx, "GET", base+service.roles+url.PathEscape(name), header)
	}
	switch {
	case status == http.StatusOK:
		return decodeKeys(body, "the role of the machine")
	case errors.Is(err, errNoService):
		return keys{}, nil
	}
	return keys{}, err
}

// fromContainer asks the service of ECS, or of EKS Pod Identity.
func (k *keyFinder) fromContainer(ctx context.Context) (keys, error) {
	const origin = "the role of the container"
	location := k.own("AWS_CONTAINER_CREDENTIALS_FULL_URI")
	if relative := k.own("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"); relative != "" {
		location = "http://169.254.170.2/" + strings.TrimPrefix(relative, "/")
	}
	if location == "" {
		return keys{}, nil
	}
	header, token := http.Header{}, k.own("AWS_CONTAINER_AUTHORIZATION_TOKEN")
	if file := k.own("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return keys{}, fmt.Errorf("%s: %w", origin, err)
		}
		token = strings.TrimSpace(string(text))
	}
	if token != "" {
		header.Set("Authorization", token)
	}
	status, body, err := askLocalService(ctx, "GET", location, header)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("the service answers %d %s", status, http.StatusText(status))
	}
	if err != nil {
		return keys{}, fmt.Errorf("%s: %w", origin, err)
	}
	return decodeKeys(body, origin)
}

// decodeKeys reads the JSON of a metadata service of any vendor, or of a credential_process.
func decodeKeys(document []byte, origin string) (keys, error) {
	var d struct {
		AccessKeyID, TmpSecretID                       string
		SecretAccessKey, AccessKeySecret, TmpSecretKey string
		Token, SessionToken, SecurityToken             string
		Expiration                                     string
		Credential                                     struct {
			Access, Secret, SecurityToken string
			Expires                       string `json:"expires_at"`
		}
	}
	err := json.Unmarshal(document, &d)
	found := keys{ID: cmp.Or(d.AccessKeyID, d.TmpSecretID, d.Credential.Access), Origin: origin,
		Secret: cmp.Or(d.SecretAccessKey, d.AccessKeySecret, d.TmpSecretKey, d.Credential.Secret),
		Token:  cmp.Or(d.Token, d.SessionToken, d.SecurityToken, d.Credential.SecurityToken)}
	if expires := cmp.Or(d.Expiration, d.Credential.Expires); err == nil && expires != "" {
		found.Expires, err = time.Parse(time.RFC3339, expires)
	}
	if err != nil || found.ID == "" || found.Secret == "" { // the error may quote a secret
		return keys{}, fmt.Errorf("the answer for %s is not the JSON of an access key, a secret key and their end", origin)
	}
	return found, nil
}
