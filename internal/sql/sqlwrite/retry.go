package sqlwrite

import (
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// DefaultBackoff retries after a deadlock or lock timeout: 8 tries within about 10 s.
func DefaultBackoff() retry.Backoff {
	return retry.Backoff{First: 50 * time.Millisecond, Most: 4 * time.Second, Tries: 8}
}
