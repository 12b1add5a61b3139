//go:build long

package secure

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// Alice reads the logs of her run while it works, from the NodeManager, and afterwards, from where YARN has gathered them. She sees its
// page through YARN's proxy.
func TestLogsAndPage(t *testing.T) {
	r, target := alice(t, "logs")
	slow, ticket := slowJob(target), ticketOf(t)
	w := r.Start(t, as(t, []string{"submit", slow.File(t), "--run-id", "logged", "-o", "json"}, ticket))
	app := w.Application(t, r, "logged")
	w.Containers(t, r, app, 1)
	logs := []string{"logs", "logged", "--grep", "container granted"}
	w.Until(t, rig.Timeout, "logs of "+app, func(context.Context) error {
		if got := r.Run(t, as(t, logs, ticket)); got.Code != 0 || !strings.Contains(got.Stdout, "_000001 stdout ===") {
			return fmt.Errorf("exit code %d: %s%s", got.Code, got.Stdout, got.Stderr)
		}
		return nil
	})
	w.Until(t, rig.Timeout, "page of "+app, func(ctx context.Context) error {
		_, err := page(ctx, r.Hadoop.ActiveRMWeb()+"/proxy/"+app+"/", "logged")
		return err
	})
	w.Signal(t, os.Interrupt)
	w.Wait(t).Want(t, 130)
	r.Run(t, as(t, logs, ticket)).Want(t, 0, "_000001 stdout ===", "container granted")
}

var errNoPage = errors.New("no such page yet")

// page returns a page, and an error unless it has a text.
func page(ctx context.Context, address, text string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && (resp.StatusCode != http.StatusOK || !strings.Contains(string(body), text)) {
		err = fmt.Errorf("%w: %s\n%s", errNoPage, resp.Status, body)
	}
	return body, err
}
