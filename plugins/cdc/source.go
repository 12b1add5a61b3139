package cdc

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

// Source is a plugins.Reader whose system logs the changes of its rows.
type Source interface {
	// LoggedTable returns the only table that the reader reads. Otherwise it says why the log cannot tell which of the
	// reader's rows have changed, for example because the reader has a condition. It does no I/O.
	LoggedTable() (_ Table, why string)
	// Selection returns the settings that decide which rows and values the reader delivers, such as the name of the table.
	// weft stores a digest of them with each position, and compares the table when that changes. It does no I/O.
	Selection() string
	// OpenLog returns the log of the reader's server. consumer is the same in all runs that continue each other, so a
	// server can keep its log under that name. weft closes the Log before the reader.
	OpenLog(ctx context.Context, consumer string) (Log, error)
	// NewDecoder returns a decoder for some or all of the columns in Setup.Columns. It may ask the server.
	NewDecoder(ctx context.Context, columns []plugins.Column) (Decoder, error)
}

// Table names a table. The schema "" is the default one of the connection.
type Table struct {
	// Server is equal for all tables that one Log can read together.
	Server       string
	Schema, Name string
}

// Decoder decodes the images of rows that a Log has put into its changes. It may run in another process than that Log.
type Decoder interface {
	// Append adds the row of an image to b, or refuses it, exactly as the reader does with the same row in the table.
	// layout is Change.Layout. If the error wraps ErrIncomplete, b is unchanged.
	Append(b *plugins.Batch, layout string, image []byte) error
}

// ErrIncomplete says that an image lacks a value, or that only the server can spell it. weft's own readers then look the row
// up. With any other reader the run fails, so its log should report such a change with Sink.Gap.
var ErrIncomplete = errors.New("the log lacks a value of the row")
