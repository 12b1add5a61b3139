package lake

import (
	"bytes"
	"context"
	"io"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/weft-hadoop/weft/internal/support/fault"
)

// ReadRecords visits each record of an Avro file with metadata. If T is a struct, it may lack fields of the file.
func ReadRecords[T any](ctx context.Context, f Files, location string, visit func(*ocf.Reader, T) error) error {
	data, err := f.ReadFile(ctx, location)
	if err != nil {
		return err
	}
	in, err := ocf.NewReader(bytes.NewReader(data), ocf.WithSchemaOpts(avro.WithLaxNames(nil)), ocf.WithDecodeOpts(avro.SkipUnknown()))
	if err != nil {
		return fault.Fatal("", "", "%s is damaged: %v", location, err)
	}
	defer in.Close()
	for {
		var record T
		if err := in.Decode(&record); err == io.EOF {
			return nil
		} else if err != nil {
			return fault.Fatal("", "", "%s is damaged: %v", location, err)
		}
		if err := visit(in, record); err != nil {
			return err
		}
	}
}
