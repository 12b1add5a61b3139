package login

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Issuer is a service that issues delegation tokens. Fetch needs a Kerberos login: a token cannot be used to get another.
type Issuer interface {
	// Name is what messages call the service: "hdfs://ns1", "YARN".
	Name() string
	// Kind and Service are those of its tokens, such as token.KindHDFSDelegation and "ha-hdfs:ns1".
	Kind() string
	Service() string
	// Fetch gets a new token, which renewer may renew. It returns the zero Token if the service gives none, because it is not
	// secured.
	Fetch(ctx context.Context, renewer string) (token.Token, error)
	// Renew renews a token and returns its expiry time, by the clock of the service.
	Renew(ctx context.Context, t token.Token) (time.Time, error)
}
