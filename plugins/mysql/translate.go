package mysql

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqltranslate"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

var _ sqlddl.TranslationTarget = ddl{}

// DescribeTarget implements sqlddl.TranslationTarget. Each server with a collation that sees spaces at the end of a text
// also enforces checks.
func (d ddl) DescribeTarget(context.Context, sqlddl.Query) (sqltranslate.Target, error) {
	isCurrent := d.BinaryCollation != "utf8mb4_bin" && !d.family.IsRelative()
	return sqltranslate.Target{IsMySQL: true, ExactCollation: pick.If(isCurrent, d.BinaryCollation, ""), IndexesExpressions: isCurrent && d.Product == "mysql",
		MakesUUIDs: isCurrent, IsUTF8: true}, nil
}

// EnumType implements sqlddl.TranslationTarget. The collation tells members apart that differ only in case.
func (d ddl) EnumType(_ context.Context, _ sqlddl.Query, e sqlddl.Enum) (_ sqlddl.Type, whyNot string, _ error) {
	members := make([]string, len(e.Members))
	for i, member := range e.Members {
		members[i] = sqltext.QuoteText(member) // as the catalog prints it. No member has a backslash
	}
	return sqlddl.Type{Name: "enum(" + strings.Join(members, ",") + ")", Collation: d.BinaryCollation}, "", nil
}
