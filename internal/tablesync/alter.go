package tablesync

import "context"

// Alter runs a step that alters the table, but none of its rows. The position stays valid, although MariaDB gives an
// altered table another identity.
func (t Target) Alter(ctx context.Context, step func() error) error {
	before, err := t.identity(ctx)
	if err != nil {
		return err
	}
	if err := step(); err != nil {
		return err
	}
	after, err := t.identity(ctx)
	if err != nil || after == before {
		return err
	}
	return t.update(ctx, func(now *loadedRecord) error {
		if now.Identity == before {
			now.Identity = after
		}
		return nil
	})
}
