package jobledger

import (
	"bytes"
	"context"
	"encoding/json"
	"path"
	"strconv"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// numbersInName matches a number, a date or a time.
var numbersInName = lazyregexp.New(`\d+([-_./:T ]\d+)*`)

// memoryKey returns ledger.Memory.Job. Numbers do not count, because a command names its job after the file of the day. The
// folder counts, because us/orders.csv and eu/orders.csv give the same name, and may differ in their dates.
func (o Options) memoryKey() string {
	var reader struct {
		Host string
		Path jobsetting.Strings
	}
	_ = json.Unmarshal(o.Spec.Reader.Config, &reader) // a reader without these settings has no folder
	folder := ""
	if len(reader.Path) > 0 {
		folder = path.Dir(reader.Path[0])
	}
	withoutNumbers := func(text string) string { return numbersInName().ReplaceAllString(text, "*") }
	return ledger.Digest(withoutNumbers(o.Spec.Name), reader.Host, withoutNumbers(folder))
}

// OfferMemory lets a reader ask the ledger how the earlier files of its job were written. It does no I/O. Options.Root may be zero.
func OfferMemory(o Options, reader plugins.Reader) {
	if r := abilities.OfReader(reader).Rememberer; r != nil && o.Spec.HasWriter() {
		r.UseMemory(o.recall)
	}
}

func (o Options) recall(ctx context.Context) (data json.RawMessage, _ error) {
	err := With(ctx, o, func(t *Target) error {
		if !t.IsInTarget && o.Root.FS == nil {
			return nil
		}
		head, err := t.Read(ctx)
		if err == nil {
			data = head.Recall(o.memoryKey())
		}
		return err
	})
	isRun := o.Root.FS != nil
	if !isRun || plugins.ClassOf(err) == plugins.Fatal { // the steps that use the target report that better
		return data, nil
	}
	return data, err
}

// Remember puts into a head what the plan has found out about its files.
func (t *Target) Remember(h *ledger.Head) {
	if data := t.Plan.Memory.Data; data != nil {
		h.Remember(ledger.Memory{Job: t.memoryKey(), Data: data})
	}
}

// maxTableNamesBytes leaves room in the head for the memories of other jobs.
const maxTableNamesBytes = 48 << 10

func (t *Target) tablesKey() string { return ledger.Digest("tables", t.Spec.SeriesName()) }

// RecallTables returns the names that RememberTables has stored last for the job; nil if there are none.
func (t *Target) RecallTables(h *ledger.Head) (names []string) {
	_ = json.Unmarshal(h.Recall(t.tablesKey()), &names) // a missing memory has no names
	return names
}

// RememberTables puts the names of all source tables of the job into a head, unless they are too many.
func (t *Target) RememberTables(h *ledger.Head, names []string) {
	data, _ := json.Marshal(names) // texts cannot fail
	if len(data) > maxTableNamesBytes {
		data = []byte("[]")
	}
	h.Remember(ledger.Memory{Job: t.tablesKey(), Data: data})
}

// RememberLacks stores a digest of what the target lacks, and reports whether the job had stored the same one.
func (t *Target) RememberLacks(ctx context.Context, list []job.Lack) (areKnown bool, _ error) {
	var texts []string
	for _, l := range list {
		texts = append(texts, l.Kind)
		if l.Kind != job.LackSchemas { // other applications add theirs at any time
			texts = append(append(texts, strconv.Itoa(l.Count)), l.Names...)
		}
	}
	memory := ledger.Memory{Job: ledger.Digest("lacks", t.Spec.SeriesName()), Data: json.RawMessage(strconv.Quote(ledger.Digest(texts...)))}
	err := ledger.UntilStored(func() error {
		head, err := t.Read(ctx)
		if err != nil || !t.IsInTarget {
			return err
		}
		areKnown = bytes.Equal(head.Recall(memory.Job), memory.Data)
		if areKnown {
			return nil
		}
		head.Remember(memory)
		return t.Ledger().Write(ctx, head)
	})
	return areKnown, err
}
