package cdc

import "context"

// Slot makes a server keep its log for one consumer.
type Slot struct {
	Name string `json:"name"`
	// State is "active" while it is read, "lost" if the server has removed its log, and otherwise "idle".
	State         string `json:"state"`
	RetainedBytes int64  `json:"retained_bytes"`
}

// SlotKeeper is a Source whose server has slots.
type SlotKeeper interface {
	// Slots lists those of the reader's database, by name.
	Slots(ctx context.Context) ([]Slot, error)
	DropSlot(ctx context.Context, name string) error
}
