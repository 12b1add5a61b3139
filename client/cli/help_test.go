package cli

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func TestHelpExplainsCodesAndTopics(t *testing.T) {
	for _, entry := range errcode.Table() {
		weft(t, nil, "help", entry.Code).want(t, 0, entry.Meaning, entry.Remedy, entry.Details())
	}
	weft(t, nil, "help", errcode.Checkpoint).want(t, 0, "weft accept RUN")
	weft(t, nil, "help", errcode.MassDelete).want(t, 0, "2, or 1 if")
	for word, text := range map[string]string{"locations": "WEFT_SOURCE_PASSWORD", "files": "--skip-rows", "masks": "--mask-key", "retries": "--run-id", "e3006": "E3006", "copy": "--upsert"} {
		weft(t, nil, "help", word).want(t, 0, text)
	}
	weft(t, nil, "help").want(t, 0, "files, locations, masks, retries")
	weft(t, nil, "help", "position", "set").want(t, 0, "weft position set")
}

func TestHelpRefusesAnUnknownTopic(t *testing.T) {
	weft(t, nil, "help", "mask").want(t, 2, "did you mean", "masks")
	weft(t, nil, "help", "E0000").want(t, 2, "no command, topic or error code", "locations")
}
