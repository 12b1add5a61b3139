package monitor

import (
	"bytes"
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// noticePause is the time between two tries of a notice.
const noticePause = 500 * time.Millisecond

// post sends a notice to a webhook or a chat.
func (n Notice) post(ctx context.Context, to job.Receiver) error {
	client := newHTTPClient()
	defer client.CloseIdleConnections()
	for try := 1; ; try++ {
		request, err := n.request(to, time.Now())
		if err != nil {
			return err
		}
		pause, err := exchange(client, request.WithContext(ctx), to)
		if pause == 0 || try == maxTries {
			return err
		}
		if deadline, _ := ctx.Deadline(); pause > time.Until(deadline) {
			return fmt.Errorf("%w, and asks to wait for %s", err, pause.Round(time.Second))
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return err
		}
	}
}

func sign(key, message string) []byte {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(message))
	return mac.Sum(nil)
}

// request returns the notice in the receiver's format. Slack and Feishu read < in a name as the start of a mention.
func (n Notice) request(to job.Receiver, now time.Time) (*http.Request, error) {
	var message any = n
	switch to.Format {
	case job.NoticeSlack:
		message = object{"text": strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(n.Text), "mrkdwn": false}
	case job.NoticeDingTalk, job.NoticeWeCom:
		message = object{"msgtype": "text", "text": object{"content": n.Text}}
	case job.NoticeFeishu:
		fields := object{"msg_type": "text", "content": object{"text": strings.ReplaceAll(n.Text, "<at", "< at")}}
		if to.Secret != "" {
			stamp := strconv.FormatInt(now.Unix(), 10)
			fields["timestamp"] = stamp
			fields["sign"] = base64.StdEncoding.EncodeToString(sign(stamp+"\n"+to.Secret, ""))
		}
		message = fields
	}
	body, err := json.Marshal(message)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequest(http.MethodPost, to.URL, bytes.NewReader(body))
	if err != nil || request.URL.Scheme != "http" && request.URL.Scheme != "https" {
		return nil, errors.New("the value of url is no URL with http:// or https://")
	}
	request.Header.Set("Content-Type", "application/json; charset=utf-8")
	switch {
	case to.Secret == "":
	case to.Format == job.NoticeWebhook:
		request.Header.Set("X-Weft-Signature", "sha256="+hex.EncodeToString(sign(to.Secret, string(body))))
	case to.Format == job.NoticeDingTalk:
		stamp, query := strconv.FormatInt(now.UnixMilli(), 10), request.URL.Query()
		query.Set("timestamp", stamp)
		query.Set("sign", base64.StdEncoding.EncodeToString(sign(to.Secret, stamp+"\n"+to.Secret)))
		request.URL.RawQuery = query.Encode()
	}
	return request, nil
}

// busyCodes are those with which a chat says that it is busy, or gets too many messages.
var busyCodes = map[string][]int{
	job.NoticeDingTalk: {-1, 130101, 410100, 660026},
	job.NoticeFeishu:   {11232, 11233, 99991400},
	job.NoticeWeCom:    {-1, 45009, 45033},
}

// exchange sends a request once. pause is the time until another try; 0 if none can help. The error does not quote the URL.
func exchange(client *http.Client, request *http.Request, to job.Receiver) (pause time.Duration, err error) {
	answer, err := client.Do(request)
	if err != nil {
		return noticePause, errors.Unwrap(err)
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(answer.Body, 64<<10)) // a part may not be JSON
	var verdict struct {
		ErrCode, Code, StatusCode   *int
		ErrMsg, Msg, Message, Error string
	}
	isJSON := json.Unmarshal(body, &verdict) == nil
	reason := cmp.Or(verdict.ErrMsg, verdict.Msg, verdict.Message, verdict.Error)
	if !json.Valid(body) && !bytes.Contains(body, []byte("<")) { // Slack answers with a word
		reason = string(body)
	}
	reason = shownReason(reason, request.URL, to.Secret)
	mayPass, err := statusError(answer.StatusCode)
	switch code := cmp.Or(verdict.ErrCode, verdict.Code, verdict.StatusCode); {
	case err != nil:
		err = fmt.Errorf("%w%s", err, reason)
	case busyCodes[to.Format] == nil: // only these refuse with the status 200
	case !isJSON || code == nil:
		err = fmt.Errorf("the answer is not one of %s", to.Format)
	case *code != 0:
		mayPass, err = slices.Contains(busyCodes[to.Format], *code), fmt.Errorf("%s refused the notice with its code %d%s", to.Format, *code, reason)
	}
	if mayPass {
		pause = max(noticePause, askedPause(answer.Header.Get("Retry-After")))
	}
	return pause, err
}

// askedPause reads the header Retry-After, which has seconds or a date.
func askedPause(header string) time.Duration {
	if at, err := http.ParseTime(header); err == nil {
		return time.Until(at)
	}
	seconds, _ := strconv.ParseInt(header, 10, 32) // 0 without a header
	return time.Duration(seconds) * time.Second
}

// shownReason returns ": " and the words of a receiver, without the parts of its URL and its secret, which it may repeat.
func shownReason(reason string, at *url.URL, secret string) string {
	const leastSecretBytes, maxRunes = 4, 200
	hidden := append(strings.Split(at.Path+"/"+at.EscapedPath(), "/"), secret)
	for _, values := range at.Query() {
		hidden = append(hidden, values[0], url.QueryEscape(values[0]))
	}
	if password, ok := at.User.Password(); ok {
		hidden = append(hidden, password)
	}
	for _, text := range hidden {
		if len(text) >= leastSecretBytes || text == secret && text != "" {
			reason = strings.ReplaceAll(reason, text, plugins.SecretMask)
		}
	}
	if reason = strings.Join(strings.Fields(reason), " "); reason == "" {
		return ""
	}
	return fmt.Sprintf(": %.*q", maxRunes, reason)
}
