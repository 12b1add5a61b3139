package elasticsearch

import "context"

// WrittenStore identifies the index behind the writer's name or alias; "" if there is none, or if the name has a date.
func (w *writer) WrittenStore(ctx context.Context) (string, error) {
	if w.config.name.dated() {
		return "", nil
	}
	x, err := w.findIndex(ctx, w.config.Index)
	if x == nil {
		return "", err
	}
	return x.uuid(), nil
}
