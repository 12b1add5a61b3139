//go:build long

package mainjob

import (
	"testing"
)

func TestMainJob(t *testing.T) { onCluster(t, false) }
