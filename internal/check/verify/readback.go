package verify

import (
	"context"
	"errors"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/plugins"
)

// ReadBack reads all rows that a run wrote into a table, with several readers at the same
// time. It returns the number of rows and the sum of their hashes. Both are equal to the
// sums over all accepted units if the table is right. columns are Plan.Target.
func ReadBack(ctx context.Context, target plugins.RunRereader, columns []plugins.Column) (rows int64, hash uint64, err error) {
	slots := max(2, runtime.GOMAXPROCS(0))
	readers := make([]plugins.RunReader, 0, slots)
	defer func() {
		for _, r := range readers {
			err = errors.Join(err, r.Close())
		}
	}()
	for range slots {
		r, err := target.RereadRun(ctx, columns)
		if err != nil {
			return 0, 0, err
		}
		readers = append(readers, r)
	}
	splits, err := readers[0].Splits(ctx, 4*slots)
	if err != nil {
		return 0, 0, err
	}
	work := make(chan plugins.Split, len(splits))
	for _, split := range splits {
		work <- split
	}
	close(work)
	counts, sums := make([]int64, slots), make([]uint64, slots)
	group, reading := errgroup.WithContext(ctx)
	for i, r := range readers {
		group.Go(func() error {
			for split := range work {
				n, sum, err := plugins.HashSplit(reading, r, split, columns)
				if err != nil {
					return err
				}
				counts[i], sums[i] = counts[i]+n, sums[i]+sum
			}
			return nil
		})
	}
	err = group.Wait()
	for i := range counts {
		rows, hash = rows+counts[i], hash+sums[i]
	}
	return rows, hash, err
}
