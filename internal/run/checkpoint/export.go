package checkpoint

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
)

// exportPrefix begins the names of the files that record exports. They stay if the run starts again.
const exportPrefix = "export-"

type export struct {
	Place string `json:"place"`
}

// PutExport records a place to which the source is about to copy its rows; see plugins.Exporter.
func (f Folder) PutExport(ctx context.Context, place string) error {
	return f.putNew(ctx, exportPrefix+strings.ToLower(rand.Text())+".json", &export{Place: place})
}

// Exports returns the recorded places. They may have been removed.
func (f Folder) Exports(ctx context.Context) (places []string, _ error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return nil, fmt.Errorf("find the exports of the run: %w", err)
	}
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name, exportPrefix) {
			continue
		}
		e, err := get[export](ctx, f, entry.Name)
		if err != nil {
			return nil, err
		}
		places = append(places, e.Place)
	}
	return places, nil
}
