package sweep

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
)

func TestAnAnswerLastsForOneLoop(t *testing.T) {
	questions := 0
	expect := func(ctx context.Context, key string, want int) {
		got, err := Once(ctx, key, func() (int, error) {
			questions++
			return questions, nil
		})
		if got != want || err != nil {
			t.Errorf("%s: %d, %v; want %d", key, got, err, want)
		}
	}
	expect(t.Context(), "a", 0)
	expect(Over(t.Context(), MinTables-1), "a", 0)

	loop := Over(t.Context(), MinTables)
	if _, err := Once(loop, "a", func() (int, error) { return 7, io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("the error is %v", err)
	}
	var tables sync.WaitGroup
	for range MinTables {
		tables.Go(func() { expect(loop, "a", 1) })
	}
	tables.Wait()
	expect(loop, "b", 2)
	expect(Over(loop, MinTables), "a", 3)
}
