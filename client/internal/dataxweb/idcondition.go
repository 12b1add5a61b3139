package dataxweb

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// DataX-Web asks for the highest id before each run, and passes it with that of the last success. An incremental job of weft
// does the same, so it takes the place of the two comparisons in the job's SQL.

// takeIDs makes the job incremental, if its condition is a plain range of its key.
func (t *translation) takeIDs() {
	variables, ok := t.rangeVariables()
	if !ok {
		return
	}
	var start, end string
	for _, v := range variables {
		switch strings.Trim(v.Value, "'") {
		case startMark:
			start = v.Name
		case endMark:
			end = v.Name
		default:
			t.setParam(v.Name, v.Value)
		}
	}
	if end != "" && !t.usesVariable(end) {
		end = ""
	}
	if start != "" && end == "" && !t.usesVariable(start) {
		return
	}
	t.position = position{jobtext.ContentPath("reader", "parameter", "startLocation"), t.row["inc_start_id"]}
	if err := t.makeIncremental(start, end); err != nil {
		t.block("its increment by id cannot be translated: %v. Use increColumn and startLocation. DataX-Web would start at the id %s",
			err, t.row["inc_start_id"])
		return
	}
	t.refuseOtherUses(start, end)
}

// refuseOtherUses blocks a job that needs the ids after its condition has lost them. A preSql that deletes the range may only
// clear up after a failed run, or may also remove the rows of other writers.
func (t *translation) refuseOtherUses(start, end string) {
	use := regexp.MustCompile(variablePattern(start) + `|` + variablePattern(cmp.Or(end, start)))
	isUsed := t.usesVariable(start) || end != "" && t.usesVariable(end)
	deletesRange := func(n *jsontree.Node) bool { return deleteWord().MatchString(n.Text) && use.MatchString(n.Text) }
	const cause = "outside of its condition, and weft has no variables for them"
	switch {
	case slices.ContainsFunc(itemsOf(t.root.At("job.content[0].writer.parameter.preSql")), deletesRange):
		t.block(`its preSql uses the ids %s. If that statement only clears up after a failed run, remove it, because weft continues such a run. `+
			`After the last import, delete the rows above "startLocation" from the target once`, cause)
	case isUsed:
		t.block(`it also uses the ids %s. The draft is incremental already: remove those uses, or let the SQL ask the target for its highest id`, cause)
	}
}

func (t *translation) makeIncremental(start, end string) error {
	from, err := strconv.ParseInt(strings.TrimSpace(t.row["inc_start_id"]), 10, 64)
	if err != nil || start == "" {
		return errors.New("it lacks a first id, or a variable for the start")
	}
	reader := t.root.At("job.content[0].reader.parameter")
	servers := itemsOf(reader.Get("connection"))
	if len(servers) != 1 || len(itemsOf(servers[0].Get("table")))+len(itemsOf(servers[0].Get("querySql"))) != 1 {
		return errors.New("it does not read exactly one table or query")
	}
	var r idRange
	if queries := itemsOf(servers[0].Get("querySql")); len(queries) == 1 {
		if r, err = cutRangeOfQuery(queries[0].Text, start, end); err != nil {
			return err
		}
	} else if r, err = cutRangeOfTable(reader, itemsOf(servers[0].Get("table"))[0].Text, start, end); err != nil {
		return err
	}
	if key := t.row["primary_key"]; !strings.EqualFold(bareName(r.column), bareName(key)) {
		return fmt.Errorf("it compares %s with the highest value of %s", r.column, key)
	}
	// DataX-Web takes 0 if it cannot ask that table. A job without an end then reads all rows in each run, and seems to work.
	if table := t.row["reader_table"]; r.isOpen && (r.table == "" || !strings.EqualFold(bareName(r.table), bareName(table))) {
		return fmt.Errorf("its condition has no end, and its start is the highest id of the table %q, which is not the one table that it reads", table)
	}
	if r.isOpen {
		t.advise("its condition has no end, so its last run in DataX-Web may have loaded ids above %s. The next run reads them again, as it would there",
			t.row["inc_start_id"])
	}
	// With >= and <=, each run has loaded the last row of the previous one again. Only the first run needs that row.
	if r.hasStart && (!r.hasEnd || t.history["last_max_id"] != t.row["inc_start_id"] && t.row.number("last_handle_code") == 0) {
		from--
	}
	t.position.value = strconv.FormatInt(from, 10)
	t.setIncrement(reader, servers[0], r)
	return nil
}

func (t *translation) setIncrement(reader, server *jsontree.Node, r idRange) {
	remove(reader, "where")
	if len(itemsOf(server.Get("querySql"))) > 0 { // DataX ignores these settings beside a query
		remove(server, "querySql")
		remove(reader, "column", "splitPk")
		set(reader, "customSql", r.rest)
	} else if r.rest != "" {
		set(reader, "where", r.rest)
	}
	set(reader, "increColumn", bareName(cmp.Or(r.alias, r.column)))
	set(reader, "startLocation", t.position.value)
	set(reader, "positionName", "datax-web-"+t.row["id"])
	writer := t.root.At("job.content[0].writer.parameter")
	if len(itemsOf(writer.Get("preSql"))) > 0 || textOf(writer.Get("writeMode")) == "truncate" {
		set(reader, "reread", "nothing") // DataX-Web has read only the new rows, whatever the writer removes
	}
}

// idRange is what two comparisons say about a column.
type idRange struct {
	column string
	// hasStart and hasEnd say that the range includes these values.
	hasStart, hasEnd bool
	// rest is the SQL without the comparisons.
	rest string
	// isOpen says that only the start is compared. Such a range ends with the highest id, so hasEnd is set.
	isOpen bool
	// table is empty if the rows come from a join or a subquery. alias, if not empty, is the name of the column in these rows.
	table, alias string
}

// bareName returns the name of a column without its table and its quotes.
func bareName(column string) string {
	return strings.Trim(column[strings.LastIndexByte(column, '.')+1:], "`\"[] ")
}

const columnPattern = "([\\pL\\pN_.`\"\\[\\]]+)"

var (
	andWord = lazyregexp.New(`(?i)\band\b`)
	// otherLogic matches what keeps a part between two ANDs from being a condition of all rows.
	otherLogic = lazyregexp.New(`(?i)\b(or|xor|case)\b|\|\|`)
	// groupsRows matches what makes a row of the result depend on other rows.
	groupsRows = lazyregexp.New(`(?i)\b(group|having|distinct|limit|top|fetch|offset|rownum|over|union|except|intersect|minus|connect|for)\b`)
	selectFrom = lazyregexp.New(`(?is)^\s*select\b(.*?)\bfrom\b(.*?)\bwhere\b(.*?)(?:\border\s+by\b.*)?$`)
	joins      = lazyregexp.New(`(?i),|\bjoin\b`)
	// aliased matches a column or a table, and its other name if it has one.
	aliased    = lazyregexp.New(`^` + columnPattern + `(?:\s+(?i:as\s+)?` + columnPattern + `)?$`)
	nullTest   = lazyregexp.New(`(?i)^(is|not)null$`)
	deleteWord = lazyregexp.New(`(?i)^\s*delete\b`)
)

// outerLevel returns SQL of the same length, with blanks for all that is in quotes or parentheses.
func outerLevel(sql string) (string, error) {
	outer := []byte(sql)
	depth, quote := 0, byte(0)
	for i, c := range []byte(sql) {
		isInside := depth > 0 || quote != 0
		switch {
		case c == '\\', quote == 0 && (c == '#' || strings.HasPrefix(sql[i:], "--") || strings.HasPrefix(sql[i:], "/*")):
			return "", errors.New("its SQL has a comment or a backslash")
		case c == quote:
			quote = 0
		case quote != 0:
		case c == '\'' || c == '"' || c == '`':
			quote = c
		case c == '(':
			depth++
		case c == ')':
			depth--
		}
		if isInside {
			outer[i] = ' '
		}
	}
	return string(outer), nil
}

// splitOuter cuts SQL at each match on its outer level, and trims the parts.
func splitOuter(sql, outer string, separator *regexp.Regexp) (parts []string) {
	from := 0
	for _, at := range separator.FindAllStringIndex(outer, -1) {
		parts = append(parts, strings.TrimSpace(sql[from:at[0]]))
		from = at[1]
	}
	return append(parts, strings.TrimSpace(sql[from:]))
}

// cutRange takes the comparisons with two variables out of a condition. That with the end may be missing.
func cutRange(condition, start, end string) (r idRange, _ error) {
	end = cmp.Or(end, "endId") // the job has no such variable then, but the error names it
	first, last := `'?`+variablePattern(start)+`'?`, `'?`+variablePattern(end)+`'?`
	between := regexp.MustCompile(columnPattern + `\s+(?i:between)\s+(` + first + `)\s+(?i:and)\s+(` + last + `)`)
	condition = between.ReplaceAllString(strings.TrimRight(condition, "; \t\r\n"), "$1 >= $2 AND $1 <= $3")
	outer, err := outerLevel(condition)
	if err != nil {
		return r, err
	}
	lower := regexp.MustCompile(`^` + columnPattern + `\s*(>=?)\s*` + first + `$`)
	upper := regexp.MustCompile(`^` + columnPattern + `\s*(<=?)\s*` + last + `$`)
	var above, below, others []string
	for _, part := range splitOuter(condition, outer, andWord()) {
		if found := lower.FindStringSubmatch(part); found != nil && above == nil {
			above = found
		} else if found := upper.FindStringSubmatch(part); found != nil && below == nil {
			below = found
		} else {
			others = append(others, part)
		}
	}
	isOpen := above != nil && !regexp.MustCompile(variablePattern(end)).MatchString(condition)
	if isOpen {
		below = []string{"", above[1], "<="}
	}
	if above == nil || below == nil || !strings.EqualFold(above[1], below[1]) || otherLogic().MatchString(outer) {
		return r, fmt.Errorf("its condition is not like id > ${%s} AND id <= ${%s}, with only further ANDs", start, end)
	}
	r = idRange{column: above[1], hasStart: above[2] == ">=", hasEnd: below[2] == "<=", rest: strings.Join(others, " AND "), isOpen: isOpen}
	if !r.hasStart && !r.hasEnd {
		return r, errors.New("with > and < it has left out the last row of each run, so its target lacks rows")
	}
	return r, nil
}

// cutRangeOfTable is cutRange for a reader that names a table.
func cutRangeOfTable(reader *jsontree.Node, table, start, end string) (idRange, error) {
	r, err := cutRange(textOf(reader.Get("where")), start, end)
	r.table = table
	return r, err
}

// cutRangeOfQuery is cutRange for a query. It drops ORDER BY, because not each database takes that in a subquery.
func cutRangeOfQuery(query, start, end string) (r idRange, _ error) {
	outer, err := outerLevel(query)
	if err != nil {
		return r, err
	}
	at := selectFrom().FindStringSubmatchIndex(outer)
	if at == nil || groupsRows().MatchString(outer) {
		return r, errors.New("its query is more than SELECT, FROM and WHERE")
	}
	if r, err = cutRange(query[at[6]:at[7]], start, end); err != nil {
		return r, err
	}
	selected := splitOuter(query[at[2]:at[3]], outer[at[2]:at[3]], joins())
	hasOneTable := !joins().MatchString(outer[at[4]:at[5]])
	isColumn := func(item string) bool {
		isPlain := !strings.ContainsAny(item, " (+-/")
		return strings.EqualFold(item, r.column) ||
			hasOneTable && isPlain && (bareName(item) == "*" || strings.EqualFold(bareName(item), bareName(r.column)))
	}
	if !slices.ContainsFunc(selected, isColumn) {
		if r.alias = aliasOf(selected, isColumn); r.alias == "" {
			return r, fmt.Errorf("its query does not select %s", r.column)
		}
	}
	if from := aliased().FindStringSubmatch(strings.TrimSpace(query[at[4]:at[5]])); from != nil {
		r.table = from[1]
	}
	if r.rest != "" {
		r.rest = " WHERE " + r.rest
	}
	r.rest = strings.TrimSpace(query[:at[5]]) + r.rest
	return r, nil
}

// aliasOf returns the name under which a query delivers a column, or "". No other item may have that name.
func aliasOf(selected []string, isColumn func(string) bool) string {
	for i, item := range selected {
		found := aliased().FindStringSubmatch(item)
		if found == nil || found[2] == "" || !isColumn(found[1]) || nullTest().MatchString(found[2]) {
			continue
		}
		hasName := regexp.MustCompile(`(?i)(^|[^\pL\pN_])` + regexp.QuoteMeta(bareName(found[2])) + `[^\pL\pN_)]?$`).MatchString
		if !slices.ContainsFunc(slices.Concat(selected[:i], selected[i+1:]), hasName) {
			return found[2]
		}
	}
	return ""
}
