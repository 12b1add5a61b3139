//go:build long

package secure

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

// monitored sends the metrics and events of all later calls to a receiver that wants two more secrets. It refuses
// each request and repeats its secret, so that there are warnings too.
func (h *hunt) monitored(t *testing.T) {
	t.Helper()
	key, password := planted{"API key", "canary-lineage-61b7d3"}, planted{"Pushgateway", "canary-gateway-0e94ac"}
	h.passwords = append(h.passwords, key, password)
	var events, pushes atomic.Int64
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		h.hidden(t, "report to "+r.URL.Path, append(body, r.URL.String()...))
		if _, given, _ := r.BasicAuth(); given == password.text {
			pushes.Add(1)
		} else if r.Header.Get("Authorization") == "Bearer "+key.text {
			events.Add(1)
		}
		http.Error(w, r.Header.Get("Authorization"), http.StatusForbidden)
	}))
	t.Cleanup(func() {
		if receiver.Close(); events.Load() == 0 || pushes.Load() == 0 {
			t.Errorf("%d events and %d pushes had their secret", events.Load(), pushes.Load())
		}
	})
	h.env = append(h.env, "LINEAGE_KEY="+key.text, "WEFT_LINEAGE_URL="+receiver.URL, "WEFT_LINEAGE_API_KEY=${env:LINEAGE_KEY}", "GATEWAY_PASSWORD="+password.text,
		"WEFT_METRICS_PUSHGATEWAY="+receiver.URL, "WEFT_METRICS_USERNAME=weft", "WEFT_METRICS_PASSWORD=${env:GATEWAY_PASSWORD}")
}
