package catalogues

import (
	"fmt"
	"hash/crc32"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// updateTriggerName returns the name of a trigger or a function that replaces ON UPDATE CURRENT_TIMESTAMP.
func updateTriggerName(subject string) string { return shortName(subject, "_on_update") }

// shortName returns a name in lower case that PostgreSQL does not cut, and that MySQL does not refuse.
func shortName(subject, suffix string) string {
	const maxBytes = 63
	if subject = strings.ToLower(subject); len(subject+suffix) > maxBytes {
		subject = fmt.Sprintf("%s_%08x", strings.ToValidUTF8(subject[:40], ""), crc32.ChecksumIEEE([]byte(subject)))
	}
	return subject + suffix
}

// updateTrigger returns the statements that give a column in PostgreSQL the effect of ON UPDATE CURRENT_TIMESTAMP. As in
// MySQL, an update that changes nothing keeps the time, and so does one that sets another time itself. The operator *<>
// also compares types without equality, such as json.
func (p *tablePair) updateTrigger(sourceColumn string) string {
	const quotes = sqltext.Quotes('"')
	column := p.spelled(p.inTarget(sourceColumn, p.have.names(inventory.Columns)))
	function := sqlconn.Table{Schema: p.target.Schema, Name: updateTriggerName(p.target.Name + "_" + column)}.Quoted(quotes)
	body := fmt.Sprintf("\nBEGIN\n  IF NEW *<> OLD AND NEW.%[1]s IS NOT DISTINCT FROM OLD.%[1]s THEN\n    NEW.%[1]s := statement_timestamp();\n  END IF;\n  RETURN NEW;\nEND",
		quotes.Quote(column))
	return fmt.Sprintf("CREATE OR REPLACE FUNCTION %[1]s() RETURNS trigger LANGUAGE plpgsql AS %[2]s;\nCREATE TRIGGER %[3]s BEFORE UPDATE ON %[4]s FOR EACH ROW EXECUTE PROCEDURE %[1]s()",
		function, sqltext.QuoteText(body), quotes.Quote(updateTriggerName(column)), p.target.Quoted(quotes))
}

// spelled returns the name of a column of the target with its own case.
func (p *tablePair) spelled(column string) string {
	for _, o := range p.have[inventory.Columns] {
		if strings.EqualFold(o.Name, column) {
			column = o.Name
		}
	}
	return column
}
