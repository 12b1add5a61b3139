package sqltranslate

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The patterns match a default in lower case, without its spaces and parentheses.
const nowPattern = `(?:now|current_timestamp|localtimestamp|(?:transaction|statement|clock)_timestamp|sysdate)\d?`

var (
	newUUID   = lazyregexp.New(`^(gen_random_uuid|uuidv4|uuid)(::text|::charactervarying)?$`)
	anyNow    = lazyregexp.New(`^` + nowPattern + `(::timestampwithouttimezone)?$`)
	today     = lazyregexp.New(`^(` + nowPattern + `::date|cast` + nowPattern + `asdate)$`)
	nowInUTC  = lazyregexp.New(`^(utc_timestamp\d?|` + nowPattern + `attimezone'utc'::text|timezone'utc'::text,` + nowPattern + `)$`)
	laterTime = lazyregexp.New(`^` + nowPattern + `([-+])(?:interval(\d{1,6})(second|minute|hour|day|month|year)|'(\d{1,6})(day|mon|year)s?'::interval|'(\d\d):(\d\d):(\d\d)'::interval)$`)
	laterDate = lazyregexp.New(`^(?:current_date|curdate)([-+])(?:(\d{1,6})|interval(\d{1,6})day)$`)
)

// Default translates the default of column i, if it is an expression. It returns nil if it cannot.
func (t *Table) Default(i int) *plugins.Default {
	source, to := t.Source.Columns[i].Default, t.Columns[i].Target
	if source == nil || source.Expression == "" || source.Literal != nil || source.IsNow && !t.Columns[i].Source.Untyped {
		return nil
	}
	if t.Source.System == sqlite {
		return t.clockOfSQLite(source.Expression, t.Columns[i])
	}
	words := strings.NewReplacer(" ", "", "(", "", ")", "").Replace(strings.ToLower(source.Expression))
	isTime := to.Kind == plugins.KindDatetime || to.Kind == plugins.KindTimestamp
	d := &plugins.Default{UpdatesToNow: source.UpdatesToNow}
	switch {
	case anyNow().MatchString(words) && (isTime || to.Kind == plugins.KindDate), today().MatchString(words) && to.Kind == plugins.KindDate:
		d.IsNow = true
	case nowInUTC().MatchString(words) && t.Columns[i].Source.Kind == plugins.KindDatetime && to.Kind == plugins.KindTimestamp:
		d.IsNow = true
	case words == "json_object", words == "json_array":
		d.Literal = new(pick.If(words == "json_object", "{}", "[]"))
	case t.toMySQL() && t.Target.ExactCollation == "": // such a server has no expressions in defaults
		d.Literal = t.constantOf(source.Expression, to.Kind)
	case newUUID().MatchString(words) && t.Target.MakesUUIDs && to.Kind == plugins.KindString && (to.Length == 0 || to.Length >= 36):
		// MySQL makes its UUIDs from the time. They are unique too, but they can be guessed, so they suit no secret token.
		d.Expression = pick.If(t.toMySQL(), "(uuid())", "gen_random_uuid()")
	case (words == "random" || words == "rand") && to.Kind == plugins.KindFloat64:
		d.Expression = pick.If(t.toMySQL(), "(rand())", "random()")
	case nowInUTC().MatchString(words) && t.Columns[i].Source.Kind == plugins.KindDatetime:
		d.Expression = pick.If(t.toMySQL(), "(utc_timestamp(6))", "(now() AT TIME ZONE 'UTC')")
	case laterTime().MatchString(words) && isTime && !t.toMySQL() && t.Columns[i].Source.Scale == 0 && to.Scale != 0: // the way back takes no fractions
		d.Expression = t.later("date_trunc('second', now())", laterTime().FindStringSubmatch(words))
	case laterTime().MatchString(words) && isTime && t.toMySQL() && t.Target.KeepsInstants && t.Columns[i].Source.Kind == plugins.KindTimestamp && to.Kind == plugins.KindDatetime:
		d.Expression = t.later("utc_timestamp(6)", laterTime().FindStringSubmatch(words))
	case laterTime().MatchString(words) && isTime:
		d.Expression = t.later(pick.If(t.toMySQL(), "now(6)", "now()"), laterTime().FindStringSubmatch(words))
	case laterDate().MatchString(words) && to.Kind == plugins.KindDate && t.toMySQL() != strings.Contains(words, "interval"): // curdate() + 1 is a number in MySQL
		found := laterDate().FindStringSubmatch(words)
		d.Expression = fmt.Sprintf(pick.If(t.toMySQL(), "(curdate() %s INTERVAL %s DAY)", "(CURRENT_DATE %s %s)"), found[1], found[2]+found[3])
	default:
		d.Literal = t.constantOf(source.Expression, to.Kind)
	}
	if d.Expression == "" && d.Literal == nil && !d.IsNow {
		return nil
	}
	return d
}

// later adds an interval to a time. found is a match of laterTime.
func (t *Table) later(now string, found []string) string {
	count, unit := found[2]+found[4], strings.Replace(found[3]+found[5], "mon", "month", pick.If(found[5] == "", 0, 1))
	if count == "" {
		seconds := 0
		for _, digits := range found[6:] {
			n, _ := strconv.Atoi(digits) // the pattern has only digits
			seconds = 60*seconds + n
		}
		count, unit = strconv.Itoa(seconds), "second"
	}
	return fmt.Sprintf(pick.If(t.toMySQL(), "(%s %s INTERVAL %s %s)", "(%s %s INTERVAL '%s %s')"), now, found[1], count, unit)
}

// constantOf returns the text of an expression that is a constant with casts; otherwise nil.
func (t *Table) constantOf(expression string, kind plugins.Kind) *string {
	defer catch(new(error))
	v := t.newParser(expression).whole()
	if isText := kind == plugins.KindString; isText != (v.class == text) || v.isPadded {
		return nil
	}
	return v.constant
}
