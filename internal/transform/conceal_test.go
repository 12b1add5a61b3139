package transform

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// secretKeys has the value 4711 of a key in its splits, labels and errors.
type secretKeys struct {
	numbers
	opened string
}

func (r *secretKeys) Splits(context.Context, int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "n < 4711", Data: []byte(`"below 4711"`)}}, nil
}

func (r *secretKeys) Open(_ context.Context, split plugins.Split, _ plugins.Position) error {
	r.opened = string(split.Data)
	return nil
}

func (r *secretKeys) RowsAfter(context.Context, plugins.Split, plugins.Position, int64) (int64, error) {
	return 0, errors.New("syntax error near 4711")
}

func (r *secretKeys) Divide(_ context.Context, split plugins.Split, at plugins.Position, _ int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "n > 4711", Data: fmt.Appendf(nil, "[%s,%s]", split.Data, at)}}, nil
}

func TestPartsOfAConcealedSplitAreConcealed(t *testing.T) {
	source := new(secretKeys)
	r := NewReader(source, Options{Env: Env{Zone: time.UTC}, Steps: []Step{{Drop: []string{"n"}}}, Source: numberColumns, Key: []byte("key")})
	splits, err := r.Splits(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	at := plugins.Position(r.crypter.encrypt([]byte("12")))
	parts, err := r.Divide(t.Context(), splits[0], at, 2)
	if err != nil {
		t.Fatal(err)
	}
	_, failure := r.RowsAfter(t.Context(), splits[0], at, 1)
	if shown := fmt.Sprint(parts[0].Label, string(parts[0].Data), failure); failure == nil || strings.Contains(shown, "4711") {
		t.Errorf("shown: %s", shown)
	}
	if err := r.Open(t.Context(), parts[0], ""); err != nil || source.opened != `["below 4711",12]` {
		t.Errorf("the source has opened %s, %v", source.opened, err)
	}
}
