package monitor

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Notice is one message about a job. It has names, counts and fixed texts, but never the text of an error.
type Notice struct {
	// Event is failure, recovery, dirty, drift, schema or test.
	Event string `json:"event"`
	// Job is the name of the job. It is "(server)" if a team's server starts no runs.
	Job string `json:"job"`
	// Route names source and target of a job whose name weft copy has made. For another job of a team it is the file.
	Route string `json:"route,omitempty"`
	// Host is the machine that sends the notice.
	Host string `json:"host"`
	// Time is the end of the run, in UTC.
	Time time.Time `json:"time"`
	// RunID is empty if the job has failed before it had a run.
	RunID string `json:"run_id,omitempty"`
	// ExitCode is the exit code of the run.
	ExitCode int `json:"exit_code"`
	// Code is the error code. It is empty after a success.
	Code string `json:"code,omitempty"`
	// RowsWritten and RowsDirty count the rows. The written rows of a sync include the unchanged ones.
	RowsWritten int64 `json:"rows_written"`
	RowsDirty   int64 `json:"rows_dirty"`
	// RowsDrifted counts the differences that the audit has found since its last notice. RowsDiffering of them are not repaired.
	RowsDrifted   int64 `json:"rows_drifted,omitempty"`
	RowsDiffering int64 `json:"rows_differing,omitempty"`
	// RowChanges is what a sync has done.
	RowChanges *plugins.Changes `json:"row_changes,omitempty"`
	// Tables have failed, or have dirty rows or drift.
	Tables []string `json:"tables,omitempty"`
	// Changes describes the schema changes, as in "column orders.note is new: varchar(20)".
	Changes []string `json:"changes,omitempty"`
	// hasSourceChange says that Changes has more than those of the target.
	hasSourceChange bool
	// Text says all of this to a person, in English.
	Text string `json:"text"`
}

const (
	// sendLimit is the time for one notice, with all tries.
	sendLimit = 10 * time.Second
	// maxTextBytes is below the 2,048 bytes of WeCom, the strictest receiver.
	maxTextBytes = 2000
	// maxNamed limits the lists in a text.
	maxNamed = 10
)

// Send delivers a notice to a receiver whose secrets are in clear. The error has none of them.
func (n Notice) Send(ctx context.Context, to job.Receiver) error {
	ctx, cancel := context.WithTimeout(ctx, sendLimit)
	defer cancel()
	n.Host, _ = os.Hostname() // a notice is useful without it
	n.Time = n.Time.UTC().Truncate(time.Second)
	if n.Text = strings.Join(n.lines(), "\n"); len(n.Text) > maxTextBytes {
		n.Text = strings.ToValidUTF8(n.Text[:maxTextBytes], "") + "..."
	}
	send := n.post
	if to.Format == job.NoticeMail {
		send = n.mail
	}
	err := send(ctx, to)
	if err != nil && ctx.Err() == context.DeadlineExceeded {
		return fmt.Errorf("no answer within %s", sendLimit)
	}
	return err
}

// lines returns the text. The first line is its title.
func (n Notice) lines() (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch n.Event {
	case job.EventFailure:
		if n.Job == ServerName {
			add("weft: the server of a team starts no runs")
		} else {
			add("weft: job %s has failed", n.Job)
		}
		add("%s: %s (exit code %d)", n.Code, errcode.MeaningOf(n.Code), n.ExitCode)
	case job.EventRecovery:
		add("weft: job %s works again", n.Job)
	case job.EventDirty:
		add("weft: job %s has left out %s", n.Job, phrase.Plural(int(n.RowsDirty), "dirty row"))
	case job.EventDrift:
		add("weft: the target of job %s has drifted from its source in %s", n.Job, phrase.Plural(int(n.RowsDrifted), "row"))
		if n.RowsDiffering > 0 {
			add("The audit only reports, so they still differ. The log of the run has their keys.")
		} else {
			add("weft repairs them. The log of the run has their keys.")
		}
	case job.EventSchema:
		if n.hasSourceChange {
			add("weft: the source of job %s has changed", n.Job)
		} else { // the job may have asked for it
			add("weft: job %s has changed the schema of its target", n.Job)
		}
		lines = append(lines, firstOf(n.Changes)...)
	default:
		add("weft: this is a test notice")
	}
	if n.Route != "" {
		add("Job: %s", n.Route)
	}
	if c := n.RowChanges; c != nil {
		add("Rows: %d inserted, %d updated, %d deleted", c.Inserted, c.Updated, c.Deleted)
	}
	if len(n.Tables) > 0 {
		add("Tables: %s", strings.Join(firstOf(n.Tables), ", "))
	}
	if n.RunID != "" {
		add("Details: weft status %s", n.RunID)
	} else if n.Code == errcode.ServerStalled {
		add("The log of the server has the cause.")
	} else if n.Event == job.EventFailure {
		add("No run has started. The cause is in the output of the command, or on the job's page of a team's server.")
	}
	add("Host %s, %s UTC", n.Host, n.Time.Format(time.DateTime))
	return lines
}

func firstOf(list []string) []string {
	if len(list) <= maxNamed {
		return list
	}
	return append(list[:maxNamed:maxNamed], fmt.Sprintf("and %d more", len(list)-maxNamed))
}
