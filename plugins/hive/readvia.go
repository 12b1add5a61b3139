package hive

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The reader gets the rows from the files of the table, or from an export by HiveServer2.

// needsServerError says why weft cannot get Hive's rows from the files of a table.
type needsServerError struct {
	why string
	// hint is a workaround that needs no HiveServer2; if it is empty, that is a copy of the table.
	hint string
}

func (e *needsServerError) Error() string { return e.why }

func needsServer(format string, args ...any) error {
	return &needsServerError{why: fmt.Sprintf(format, args...)}
}

// viaFilesOrServer calls withFiles. It calls withServer if the job asks for that, or if only Hive can read the table.
func (r *reader) viaFilesOrServer(ctx context.Context, withFiles func() error, withServer func(s *hiveserver.Session, why string) error) error {
	reason, need := plugins.ReasonConfig, &needsServerError{}
	switch {
	case r.config.Query != "":
		need.why = "the job has a query"
	case r.config.Via == viaServer:
		need.why = `the job has "via": "hiveserver"`
	default:
		err := withFiles()
		switch refusal, _ := errors.AsType[*plugins.Error](err); {
		case errors.As(err, &need):
			need.hint = cmp.Or(need.hint, readWorkaround(&metastore.Table{Database: r.database, Name: r.name}))
		case refusal != nil && (refusal.Reason == plugins.ReasonPermission || errors.Is(err, fileformat.ErrUnsupported)):
			reason, need.why, need.hint = refusal.Reason, err.Error(), refusal.Hint
		default:
			return err
		}
	}
	refuse := func(hint, because string) error {
		if need.hint != "" {
			hint += "; or " + need.hint
		}
		return r.fatal(reason, hint, "%s; that needs HiveServer2, but %s", need.why, because)
	}
	if r.config.Via == viaFiles {
		return refuse("leave out via", `the job has "via": "files"`)
	}
	s, err := r.readingSession(ctx, need.why)
	if errors.Is(err, hiveserver.ErrNoAddress) {
		return refuse(serverHint, "none is known (jdbcUrl)")
	}
	if err != nil {
		return fmt.Errorf("%s, so weft reads it through HiveServer2: %w", need.why, err)
	}
	defer s.Close()
	return withServer(s, need.why)
}

// refuseBypassOfRanger asks before the files are read at a site whose policies may hide rows and values. weft cannot see these.
func (r *reader) refuseBypassOfRanger() error {
	if r.config.Via == viaFiles || !r.MustAsk(question.BypassedPolicies) {
		return nil
	}
	return r.withMetastore(func(client *metastore.Client) error {
		if !strings.Contains(strings.ToLower(client.Site()[metastore.Authorizer]), "ranger") {
			return nil
		}
		hint := remedy.JobHint("add %s, which obeys them; or %s if no policy concerns this job", remedy.Reader("via", viaServer), remedy.Reader("via", viaFiles))
		return question.BypassedPolicies.About("").Mark(r.fatalWith(plugins.ReasonConfig, hint,
			"%s names Ranger, whose row filters and masks do not apply to the files of the table", metastore.Authorizer))
	})
}

// Explain is plugins.SourceInfo.Explain. The first split tells how the rows are read.
func (r *reader) Explain(split plugins.Split) (string, error) {
	var data splitData
	if err := json.Unmarshal(split.Data, &data); err != nil || split.ID > 0 {
		return "", err
	}
	if e := data.Export; e != nil {
		return fmt.Sprintf("through HiveServer2, because %s: %s", e.Why, e.statement(e.Dir+"/"+exportPrefix+"...")), nil
	}
	return `from the files, because weft supports their format and properties; Ranger's row filters and masks apply only with "via": "hiveserver"`, nil
}
