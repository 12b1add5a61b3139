//go:build long

package paimon_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/paimon"
	"github.com/weft-hadoop/weft/test/cluster"
)

func TestEachOptionOfPaimonIsClassified(t *testing.T) {
	options, err := cluster.PaimonInHive(t.Context(), "options")
	must(t, err)
	if len(options) < 300 {
		t.Fatalf("Paimon lists only %d options", len(options))
	}
	for _, option := range options {
		name, byDefault, _ := strings.Cut(option, "=")
		if !paimon.IsClassified(name) {
			t.Errorf("%s has no limit, and is not listed as harmless", name)
		} else if err := paimon.CheckOption(name, byDefault); err != nil {
			t.Errorf("its default is refused: %v", err)
		}
	}
}

func TestOptionsThatMayChangeRowsAreRefused(t *testing.T) {
	plain := pairs(t, fixed, `write [1,"a"]`)
	for option, stopsWriter := range map[string]bool{"sequence.snapshot-ordering=true": true, "deletion-vectors.merge-on-read=true": false,
		"scan.primary-branch=fix": true, "chain-table.enabled=true": true, "scan.fallback-snapshot-branch=days": false, "scan.fallback-delta-branch=deltas": false,
		"postpone.merge-on-read=true": false, "pk-clustering-override=true": true, "scan.of-a-later-release=true": true, "fields.v.map.storage-layout=shared": true} {
		name, value, _ := strings.Cut(option, "=")
		tb := pairs(t, fixed, `write [1,"a"]`, `write [1,"b"]`, fmt.Sprintf("force %q, %q", name, value))
		newTable(t).weft("copy", tb).Want(t, 2, "the option "+name)
		if stopsWriter {
			tb.weft("copy", plain, "--upsert").Want(t, 2, "the option "+name)
		}
	}
}

func TestHarmlessOptionsAndOwnPropertiesPass(t *testing.T) {
	const options = `,"owner":"sales","team.contact":"a@example.com","source.system":"crm","comment":"orders","scan.parallelism":"4","sink.parallelism":"2",` +
		`"scan.mode":"latest","snapshot.time-retained":"2 h","write-buffer-size":"64 mb","compaction.max.file-num":"9","data-file.thin-mode":"true"`
	tb := pairs(t, fixed+options, numbered(1, 9, "a"), numbered(3, 4, "b"), `delete [7,"a"]`)
	tb.isReadByWeft()
	source := pairs(t, fixed, numbered(1, 9, "c"))
	tb.weft("copy", source, "--upsert").Want(t, 0)
	tb.equals(source)
}
