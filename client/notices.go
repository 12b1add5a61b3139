package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/operation"
)

// NoticeReceiver describes a receiver of notices. It has no secret.
type NoticeReceiver struct {
	// Name is the key of the receiver in the setting notices.
	Name string `json:"name"`
	// Format is webhook, slack, dingtalk, feishu, wecom or mail.
	Format string `json:"format"`
	// To has the addresses of mail, the host of a webhook, or the reference to a secret URL.
	To string `json:"to"`
	// Events are some of failure, recovery, dirty, drift and schema.
	Events []string `json:"events"`
	// InJob is false for a receiver of a site file.
	InJob bool `json:"in_job"`
	// Error says why a test has not reached the receiver.
	Error string `json:"error,omitempty"`
}

// NoticeReceivers lists who gets the notices of a job. With nil it lists the receivers of the site.
func (c *Client) NoticeReceivers(j *Job) []NoticeReceiver {
	return convertAll(notices.Receivers(c.env, j.internal()), publicNoticeReceiver)
}

// TestNotices sends a test notice to all NoticeReceivers, and returns them with their errors.
func (c *Client) TestNotices(ctx context.Context, j *Job) []NoticeReceiver {
	return convertAll(notices.Test(ctx, c.env, j.internal()), publicNoticeReceiver)
}

// NotifyFailure sends the notices of a job file that a program cannot start, for example because Load refuses it.
// Start sends its own. The job's receivers are used as far as they can be read.
func (c *Client) NotifyFailure(ctx context.Context, file string, params map[string]string, on Backend, cause error) {
	notices.NotifyFailure(ctx, c.env, file, params, operation.Backend(on), cause)
}

func publicNoticeReceiver(v notices.Receiver) NoticeReceiver { return NoticeReceiver(v) }
