package sqlsum

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// Server is a sqlread.Database that computes checksums. Its methods concern the first endpoint of the job.
type Server interface {
	// ChecksumSettings returns the settings of the reader.
	ChecksumSettings() Settings
	// DescribeFields describes the result of a query that selects plain columns. It fails for a server or a session whose
	// texts are not known to be those of this package.
	DescribeFields(ctx context.Context, query string) ([]Field, error)
	// RowHash returns the SQL for the hash of a row, as a signed or an unsigned integer. It gives NULL if a field does.
	RowHash(fields []string) string
	// QueryChecksums returns all rows of a query that reads a range of an index. It begins no lasting transaction.
	QueryChecksums(ctx context.Context, query string) ([][]*string, error)
}

// Field is a column, and the way to write its values into the text of a row.
type Field struct {
	// Column is what the reader delivers.
	plugins.Column
	// IsPadded says that the column is a CHAR with a length.
	IsPadded bool
	// SQL returns the expression of the field. It is nil for a type without a safe text.
	SQL func(Form) string
}

// Form says which differences between the types of two columns a field leaves out.
type Form struct {
	// TrimsZeros removes the zeros at the end of a decimal's fraction, and then its point.
	TrimsZeros bool
	// TrimsPadding removes the spaces at the end of a CHAR.
	TrimsPadding bool
}

// FloatField returns the SQL for the exponent and the mantissa of a double that is finite and not zero. The field of a
// float is both as integers, with a colon between them. Servers print floats in different ways, but their arithmetic
// with powers of two is exact.
//
// Any exponent near the true one gives an exact mantissa. The 0.123 moves the values at which two logarithms may
// disagree away from the powers of two, which are frequent.
func FloatField(double string) (exponent, mantissa string) {
	exponent = fmt.Sprintf("GREATEST(-1022, LEAST(1023, FLOOR(LN(ABS(%s)) * 1.4426950408889634e0 + 0.123e0)))", double)
	return exponent, fmt.Sprintf("%s / POWER(2, %s) * 18014398509481984", double, exponent) // 2^54
}

// Settings are the keys of a reader that concern checksums.
type Settings struct {
	ServerChecksums string `json:"serverChecksums" level:"advanced" values:"auto,always,never" default:"auto" doc:"Whether a sync, its audit and weft diff let both servers compute checksums of key ranges, and read only the ranges that differ. auto does so if it measures that reading is slower."`
}

// The values of Settings.ServerChecksums.
const (
	auto   = "auto"
	always = "always"
	never  = "never"
)

// ValidateChecksums reports an unknown value.
func (s Settings) ValidateChecksums() []plugins.Finding {
	if s.ServerChecksums == "" {
		return nil
	}
	return sqlconn.OneOf("serverChecksums", s.ServerChecksums, auto, always, never)
}
