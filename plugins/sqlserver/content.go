package sqlserver

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
)

const (
	// shortBytes holds any value whose type has a length.
	shortBytes = "varbinary(8000)"
	// partsPerHash keeps joined hashes far below the 8,000 bytes at which the server cuts them.
	partsPerHash = 50
)

// nullHash stands for NULL. It is as long as a hash.
var nullHash = "0x" + strings.Repeat("00", 32)

func hashOf(bytes string) string { return "HASHBYTES('SHA2_256', " + bytes + ")" }

func isMax(c sqldb.TargetColumn) bool { return strings.HasSuffix(c.SourceType, "(max)") }

// rowContent is sqldb.Merger.Content. It hashes the bytes of each value, because a comparison would ignore trailing
// spaces, trailing zeros, and in most collations the case.
func rowContent(columns []sqldb.TargetColumn) string {
	var parts []string
	for _, c := range columns {
		name, bytes := quotes.Quote(c.Name), shortBytes
		if isMax(c) {
			bytes = "varbinary(max)"
		}
		parts = append(parts, "CASE WHEN "+name+" IS NULL THEN "+nullHash+" ELSE "+hashOf(cast(name, bytes))+" END")
	}
	return sqldb.HashInGroups(parts, partsPerHash, func(some []string) string {
		return cast(hashOf(strings.Join(some, " + ")), "binary(32)")
	})
}

// hasContent is sqldb.Merger.HasContent. Before SQL Server 2016, HASHBYTES takes only 8,000 bytes.
func hasContent(ctx context.Context, c sqldb.Conn, columns []sqldb.TargetColumn) (bool, error) {
	for _, column := range columns {
		name, _, _ := strings.Cut(column.SourceType, "(")
		if !(sqlType{name: name}).isPlain() {
			return false, nil
		}
	}
	if !slices.ContainsFunc(columns, isMax) {
		return true, nil
	}
	const version2016 = 13 // Azure SQL reports 12, so it counts as an old server
	version, err := queryValue(ctx, c.Query, "SELECT "+productVersion)
	first, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(first) // an unknown version counts as an old one
	return major >= version2016, err
}
