package sqltext

import (
	"slices"
	"strings"
)

// changingWords may let a query change something, or are the beginning of another statement.
var changingWords = strings.Fields(`insert update delete merge into call exec execute nextval := ;`)

// harmlessCalls may precede a parenthesis. They are keywords, types, and the common functions that only compute.
var harmlessCalls = strings.Fields(`
	select distinct from join lateral on using where and or not in exists any all some between like ilike is case when then else
	by having as over filter group rollup cube sets union intersect except minus values limit offset top row array materialized
	cast convert numeric decimal number dec char character varchar varchar2 nvarchar varying timestamp timestamptz time datetime float
	count sum avg min max stddev stddev_pop stddev_samp variance var_pop var_samp median percentile_cont percentile_disc mode corr
	bool_and bool_or every string_agg array_agg listagg group_concat json_agg jsonb_agg grouping
	row_number rank dense_rank percent_rank cume_dist ntile lag lead first_value last_value nth_value
	abs sign ceil ceiling floor round trunc truncate mod div power pow sqrt exp ln log log10 pi width_bucket
	coalesce nullif greatest least nvl nvl2 ifnull isnull if iif decode
	length char_length len lower upper initcap trim ltrim rtrim btrim lpad rpad left right substr substring position instr strpos
	concat concat_ws replace split_part regexp_replace regexp_substr translate format md5 to_char to_number to_date to_timestamp
	now getdate age extract date date_part date_trunc date_add date_sub dateadd datediff date_format add_months year month day hour
	curdate current_date current_timestamp sysdate utc_date utc_timestamp unix_timestamp from_unixtime str_to_date convert_tz
	adddate subdate timestampadd timestampdiff to_days last_day
	generate_series unnest array_length cardinality json_extract json_value jsonb_extract_path_text
	json_arrayagg json_objectagg json_array json_object json_unquote json_build_object jsonb_build_object`)

// MayHaveEffects reports whether a query could change anything, so that it must not run once more than the job asks for.
// Any function that it does not know may do so.
func (s Syntax) MayHaveEffects(query string) bool {
	var last, beforeLast Token // without comments
	for token := range s.Scan(query) {
		word := strings.ToLower(token.Text)
		switch {
		case token.Kind == Comment && !strings.HasPrefix(word, "/*!") && !strings.HasPrefix(word, "/*m!"): // MySQL runs these two
			continue
		case token.Kind == Comment, token.Kind == Unterminated, slices.Contains(changingWords, word), slices.Contains(changingWords, last.Text+word) && last.Kind == Symbol:
			return true
		case word == "value" && last.Text == "next":
			return true
		case word == "(" && last.Text != "" && last.Kind != Symbol:
			isAlias := beforeLast.Text == "as" || beforeLast.Text == "with"
			if !isAlias && (beforeLast.Text == "." || !slices.Contains(harmlessCalls, last.Text)) {
				return true
			}
		}
		token.Text = word
		last, beforeLast = token, last
	}
	return false
}
