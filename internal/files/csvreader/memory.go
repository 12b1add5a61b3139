package csvreader

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// memory is what the earlier files and settings of a job have shown. The ledger of the target stores it.
type memory struct {
	infer.Notation
	// Encoding is that of the last file that was not in UTF-8. It is only proposed, because nothing shows whether a new file has it.
	Encoding       string `json:"encoding,omitempty"`
	FieldDelimiter string `json:"fieldDelimiter,omitempty"`
	// KeepsSpaces says that the values have kept the spaces after the delimiter.
	KeepsSpaces bool `json:"keepsSpaces,omitempty"`
	// Types are keyed by a hash of the column's name, which may be a value if the file lacks its header.
	Types map[string]string `json:"types,omitempty"`
	Edges edges             `json:"edges,omitzero"`
	// HasWholeObjects says that each file of JSON was one row.
	HasWholeObjects bool `json:"wholeObjects,omitempty"`
	// HasNoRows says that no file has had a row yet.
	HasNoRows bool `json:"noRows,omitempty"`
	// Totals is the lasting answer to question.TotalRow, or empty.
	Totals   string   `json:"totals,omitempty"`
	LineEnds lineEnds `json:"lineEnds,omitempty"`
}

var _ filesource.Rememberer = (*Reader)(nil)

// UseMemory implements filesource.Rememberer.
func (r *Reader) UseMemory(recall func(context.Context) (json.RawMessage, error)) { r.recall = recall }

// Memory implements filesource.Rememberer.
func (r *Reader) Memory() filesource.Memory {
	m := r.learned
	if m.Types == nil {
		return filesource.Memory{}
	}
	data, _ := json.Marshal(m) // it has only texts
	hasUsualPoint := m.DecimalSeparator == "" || m.DecimalSeparator == "." && cmp.Or(m.FieldDelimiter, ",") == ","
	return filesource.Memory{Data: data, IsNeeded: m.DateOrder+m.ThousandsSeparator+m.Encoding != "" || !hasUsualPoint}
}

// recallEarlier sets s.earlier.
func (s *sampler) recallEarlier(ctx context.Context) error {
	if s.recall == nil {
		return nil
	}
	data, err := s.recall(ctx)
	if data == nil || err != nil {
		return err
	}
	if err := json.Unmarshal(data, &s.earlier); err != nil {
		return filesource.Fatal(plugins.ReasonConfig, "read how the earlier files were written", "", err)
	}
	s.hasEarlierFiles = true
	if s.setup.Migration.Rebuild {
		s.earlier.Types = nil
	}
	return nil
}

// noteEarlier tells the user that the earlier files have decided a setting. It does nothing for an empty value.
func (s *sampler) noteEarlier(key, value string) {
	if value == "" {
		return
	}
	f := plugins.Finding{Severity: plugins.Note, Key: key, Text: fmt.Sprintf("%s is %q, as in the earlier files of this job", key, value)}
	s.findings = append(s.findings, f.WithAdvice(remedy.JobHint("set %s if that has changed", remedy.Reader(key, ""))))
}

// typeKey returns the key of a column in memory.Types.
func typeKey(name string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(name))) }

// knowsColumn reports whether the earlier files had a column of this name, other than one of words.
func (s *sampler) knowsColumn(name string) bool { return s.earlier.Types[typeKey(name)] != "" }

// decideWithEarlier finds the notation and the types. It sets what the reader has learned.
func (t *typeSample) decideWithEarlier() (infer.Result, error) {
	c := t.config
	if err := t.types.CheckAgainst(t.earlier.Notation, t.form()); err != nil {
		return infer.Result{}, err
	}
	against := t.types.AgainstSettings()
	next, used := t.types.Follow(t.earlier.Notation, t.form())
	t.noteEarlier("dateOrder", used.DateOrder)
	t.noteEarlier("decimalSeparator", used.DecimalSeparator)
	t.noteEarlier("thousandsSeparator", used.ThousandsSeparator)
	result, err := t.types.Decide(t.form())
	if err != nil {
		return result, err
	}
	t.learned = memory{Notation: next, Encoding: t.earlier.Encoding, FieldDelimiter: cmp.Or(t.spacedDelimiter, c.format().Delimiter),
		KeepsSpaces: t.keepsSpaces, Types: map[string]string{}}
	if c.dividesAtBlanks() { // it is never inferred
		t.learned.FieldDelimiter = ""
	}
	t.learned.Edges, t.learned.Totals, t.learned.LineEnds = t.found.Edges, t.lastingAnswerToTotals(), t.lineEnds
	t.learned.HasWholeObjects = c.RowsPath == textfile.WholeObject
	t.learned.HasNoRows = t.rows == 0 && (t.earlier.HasNoRows || !t.hasEarlierFiles)
	if !c.charset.IsUTF8() {
		t.learned.Encoding = c.Encoding
	}
	for i, column := range t.columns {
		if !t.isAsked[i] || t.specs[i].Type != "" {
			continue
		}
		key := typeKey(column.Name)
		if name := t.types.KeepType(&result, i, t.earlier.Types[key]); name != "" {
			t.learned.Types[key] = name
		}
	}
	result.Doubts = append(result.Doubts, against...)
	return result, nil
}

// checkEachFile keeps a file that departs from the earlier ones from changing the dates or the numbers of its neighbours.
// Only in that rare case does it sample each file by itself.
func (t *typeSample) checkEachFile(ctx context.Context) error {
	departure := t.types.Departure(t.earlier.Notation, t.form())
	if departure == (infer.Notation{}) || len(t.sample) < 2 {
		return nil
	}
	files, err := t.ListFiles(ctx)
	if err != nil {
		return err
	}
	for f := range files.All() {
		reader, found := *t.Reader, *t.found
		reader.sampledKeys, found.Fields, found.Places = nil, nil, nil
		config, err := t.sampler.config.with(&found)
		if err != nil {
			return err
		}
		alone, err := (&sampler{Reader: &reader, sample: []filesource.File{f}, found: &found, earlier: t.earlier}).collect(ctx, config)
		if err != nil {
			return err
		}
		if err := alone.types.CheckBeside(departure, t.earlier.Notation, t.form()); err != nil {
			return unclear("the types of "+f.Path(), err)
		}
	}
	return nil
}
