package plugintest

import (
	"strings"
	"testing"
)

func TestMissingAnswersNeedAReason(t *testing.T) {
	reader, writer := (&memSource{}).suite(), memWriterSuite("")
	if err := bounded(reader, readerAnswers); err == nil || !strings.Contains(err.Error(), "Resources is missing") {
		t.Errorf("a reader without SourceInfo: %v", err)
	}
	writer.VisibleAtSeal, writer.LaterSettings, writer.NotApplicable = true, nil, map[string]string{}
	for _, name := range []string{"Resources", "Target", "Guarantee", "Delivery", "IrreversibleRows", "FindRows", "Audit", "LaterSettings"} {
		if err := bounded(writer, writerAnswers); err == nil || !strings.Contains(err.Error(), name+" is missing") {
			t.Errorf("a writer without %s: %v", name, err)
		}
		writer.NotApplicable[name] = "a reason"
	}
	if err := bounded(writer, writerAnswers); err != nil {
		t.Errorf("with all reasons: %v", err)
	}
	writer.NotApplicable["Audti"] = "a reason"
	if err := bounded(writer, writerAnswers); err == nil {
		t.Error("a misspelt name passes")
	}
}
