package hive

import (
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// getsList reports whether the arrays of a column become lists. Text files cannot tell the empty list from that of an
// empty string, and no key can be a list.
func (w *writer) getsList(d *definition, source plugins.Column, name string) bool {
	of := w.setup.Definition
	isKey := slices.Contains(w.config.keys, name) || of != nil && slices.Contains(of.Key, source.Name)
	return source.IsArray() && !isKey && (d.fileType == orc || d.fileType == parquet)
}

// noteOwnLists marks the lists that the next plan of this run could change to texts, because weft has chosen their types.
// These refuse no array, so it removes the warnings that say so.
func (d *definition) noteOwnLists(target, source []plugins.Column, found []plugins.Finding) []plugins.Finding {
	for i, want := range d.wanted {
		to := target[i]
		if to.List == nil || !d.mayRebuild || d.IsStaged || want.Choice.Type != "" || want.Type != d.Written[i].Type {
			continue
		}
		if converter, err := plugins.NewConverter(source[i], to, nil); err == nil {
			warning := fmt.Sprintf("column %q: %s", to.Name, converter.Lossy())
			found = slices.DeleteFunc(found, func(f plugins.Finding) bool { return f.Text == warning })
		}
		to.List.MayBecomeText = true
	}
	return found
}
