package fsys_test

import (
	"context"
	"errors"
	"io/fs"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

const generations fsys.Series = "gen-"

func TestNewestOfASeries(t *testing.T) {
	entries := []fsys.Info{{Name: "gen-000002"}, {Name: "gen-1000000"}, {Name: "gen-999999"},
		{Name: ".gen-2000000.1"}, {Name: "gen-3000000.old"}, {Name: "live-4000000"}}
	if got := generations.Newest(entries); got != 1_000_000 {
		t.Errorf("the newest is %d", got)
	}
	if got := generations.Newest([]fsys.Info{{Name: "gen-7"}, {Name: "gen-000000"}}); got != 0 {
		t.Errorf("%d among names that Name does not return", got)
	}
}

func TestANumberIsClaimedOnce(t *testing.T) {
	for name, claim := range map[string]func(context.Context, fsys.FS, string, int64, []byte, fs.FileMode) error{
		"Claim": func(ctx context.Context, f fsys.FS, dir string, n int64, data []byte, perm fs.FileMode) error {
			return generations.Claim(ctx, f, dir, n, data, perm)
		},
		"ClaimWhole": generations.ClaimWhole,
	} {
		t.Run(name, func(t *testing.T) {
			f := mem.New(mem.Options{})
			if err := claim(t.Context(), f, "/", 7, []byte("first"), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := claim(t.Context(), f.Client(), "/", 7, []byte("second"), 0o600); !errors.Is(err, fs.ErrExist) {
				t.Errorf("the second claim: %v", err)
			}
			if data, err := fsys.ReadFile(t.Context(), f, "/gen-000007", 100); err != nil || string(data) != "first" {
				t.Errorf("the claim has %q, %v", data, err)
			}
			if err := claim(t.Context(), f, "/renamed-away", 8, nil, 0o600); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("a claim in a missing folder: %v", err)
			}
		})
	}
}
