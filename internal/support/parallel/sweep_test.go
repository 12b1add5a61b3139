package parallel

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
		got, err := OncePerSweep(ctx, key, func() (int, error) {
			questions++
			return questions, nil
		})
		if got != want || err != nil {
			t.Errorf("%s: %d, %v; want %d", key, got, err, want)
		}
	}
	expect(t.Context(), "a", 0)
	expect(Sweep(t.Context(), MinSweptTables-1), "a", 0)

	loop := Sweep(t.Context(), MinSweptTables)
	if _, err := OncePerSweep(loop, "a", func() (int, error) { return 7, io.EOF }); !errors.Is(err, io.EOF) {
		t.Errorf("the error is %v", err)
	}
	var tables sync.WaitGroup
	for range MinSweptTables {
		tables.Go(func() { expect(loop, "a", 1) })
	}
	tables.Wait()
	expect(loop, "b", 2)
	expect(Sweep(loop, MinSweptTables), "a", 3)
}
