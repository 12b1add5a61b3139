package kubernetes

import (
	"context"
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// secretFiles returns the data of the two Secrets that the client makes: that of all pods, and that of the master. It gets the
// tokens of the run, and completes l. isChecked says that the session has checked the job against its servers.
func secretFiles(ctx context.Context, s *backend.Session, l *launch, spec *job.Spec, isChecked bool) (shared, master map[string][]byte, err error) {
	l.Format = launchFormat
	credentials := &token.Credentials{}
	credentials.SetSecret(hadoop.SecretMaster, job.NewKey())
	text, err := json.Marshal(l)
	return map[string][]byte{launchFile: text}, map[string][]byte{credentialsFile: credentials.Encode()}, err
}
