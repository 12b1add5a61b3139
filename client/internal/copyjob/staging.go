package copyjob

import (
	"os"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// setTableConditions reads TableWhere. Each of its tables gets a rule of its own.
func (b *Builder) setTableConditions() error {
	b.conditions = map[string]string{}
	for _, text := range b.TableWhere {
		table, condition := cutTable(text)
		switch {
		case !b.hasTables:
			return apierror.Usage("--table-where", "use --where", "the source is one table")
		case table == "" || condition == "":
			return apierror.Usage("--table-where", `write "customers:country = 'DE'"`, "want TABLE:CONDITION")
		case b.conditions[table] != "":
			return apierror.Usage("--table-where", "join them with AND or OR", "table %s has two conditions", table)
		}
		b.conditions[table] = condition
		switch t := b.transformOf(table); {
		case b.History != "":
			t.where = inHistory(condition)
		case !b.From.Has("where") || b.Current:
			t.where = condition
		}
	}
	return nil
}

// cutTable divides TABLE:CONDITION.
func cutTable(text string) (table, condition string) {
	table, condition, _ = strings.Cut(text, ":")
	return strings.TrimSpace(table), strings.TrimSpace(strings.TrimRight(condition, "; \t\r\n"))
}

// inHistory returns a condition for the rows of a history. Deletes and truncates pass it, because their rows may lack its
// values.
func inHistory(condition string) string {
	return "_op IN ('delete', 'truncate') OR (" + condition + ")"
}

// readerOf returns the settings of the reader in the rule of a table.
func (b *Builder) readerOf(table string) (jobtext.Object, error) {
	reader, condition := b.increments[table], b.conditions[table]
	if condition == "" {
		return reader, nil
	}
	if b.transforms[table].where != "" {
		return reader, b.checkTransformCondition(table)
	}
	if shared, _ := b.From.Settings["where"].(string); shared != "" { // a line end closes a comment
		condition = "(" + strings.TrimRight(shared, "; \t\r\n") + "\n) AND (" + condition + "\n)"
	}
	return append(reader, jobtext.Member{Key: "where", Value: condition}), nil
}

// checkTransformCondition refuses a condition that would see masked values. The transform of a rule follows that of the job.
func (b *Builder) checkTransformCondition(table string) error {
	shared, condition := b.transforms[""], transform.Steps{{Where: b.conditions[table]}}
	if shared == nil {
		return nil
	}
	for _, c := range shared.columns {
		if condition.Uses(c.Key) {
			return apierror.Usage("--table-where", "write TABLE.COLUMN for each table that has the column", "the condition of %s reads %s, which is changed for all tables before that", table, c.Key)
		}
	}
	return nil
}

// setSubset reads the flags of a subset. It also asks for the foreign keys of created tables, and for the unique indexes to
// which they may refer.
func (b *Builder) setSubset() error {
	table, condition := cutTable(b.Subset)
	switch {
	case b.Subset == "" && (b.SubsetRows != 0 || len(b.SubsetWhole)+len(b.SubsetChildren) > 0):
		return apierror.Usage("--subset-rows, --subset-children and --subset-whole", "name the table with the start rows", "they need --subset")
	case b.Subset == "":
		return nil
	case !b.hasTables:
		return apierror.Usage("--subset", "end the URL of the source with its database", "the source is one table")
	case table == "" || condition == "" && strings.Contains(b.Subset, ":"):
		return apierror.Usage("--subset", `write customers, or "customers:country = 'DE'"`, "want TABLE or TABLE:CONDITION")
	}
	subset := map[string]any{"table": table}
	if condition != "" {
		subset["where"] = condition
	}
	if b.SubsetRows != 0 {
		subset["rows"] = b.SubsetRows
	}
	if len(b.SubsetWhole) > 0 {
		subset["whole"] = b.SubsetWhole
	}
	if len(b.SubsetChildren) > 0 {
		subset["children"] = b.SubsetChildren
	}
	b.JobSetting["subset"] = subset
	if b.To.Provider.Traits.IsSQLDatabase {
		b.hasDefaultParts = len(b.With) == 0
		others := slices.DeleteFunc(slices.Clone(b.With), func(part string) bool { return part == "indexes" || part == "foreignKeys" })
		b.With = append(others, "indexes", "foreignKeys")
	}
	return nil
}

// maskKeyName is the name of MaskKey among the keys of the transform.
const maskKeyName = "mask"

// setMasks reads Mask, MaskKey and Pseudonyms.
func (b *Builder) setMasks() error {
	switch {
	case b.Pseudonyms == 0:
	case b.Pseudonyms < transform.FirstPseudonyms || b.Pseudonyms > transform.NewestPseudonyms:
		return apierror.Usage("--pseudonyms", "", "want a version from %d to %d", transform.FirstPseudonyms, transform.NewestPseudonyms)
	case b.MaskKey == "" && len(b.HMACKeys) == 0:
		return apierror.Usage("--pseudonyms", "name the key", "it needs --mask-key")
	default:
		b.transformOf("").pseudonyms = b.Pseudonyms
	}
	if info, err := os.Stat(b.MaskKey); err == nil && !info.IsDir() && !isReference(b.MaskKey) {
		b.MaskKey = "file:" + b.MaskKey
	}
	if b.MaskKey != "" {
		switch {
		case len(b.Mask) == 0:
			return apierror.Usage("--mask-key", "name the columns", "it needs --mask")
		case !isReference(b.MaskKey):
			return apierror.Usage("--mask-key", "write file:/path, '${env:VARIABLE}' or '${secret:ALIAS}'", "want a reference, because other users of this machine can see a key in clear text")
		}
		t := b.transformOf("")
		t.keys = append(t.keys, jobtext.Member{Key: maskKeyName, Value: b.MaskKey})
	}
	for _, text := range b.Mask {
		t, name := b.hiddenColumn(text)
		expression := "mask(" + expr.Quote(name) + ")"
		if b.MaskKey != "" {
			expression = expr.UniqueMask + "(" + expr.Quote(name) + ", '" + maskKeyName + "')"
		} else if hasName(b.Key, b.newNameOf(text, name)) {
			return apierror.Usage("--mask", transform.UniqueMaskHint, "%s is in --key: rows with the same mask would count as one", name)
		}
		t.columns = append(t.columns, jobtext.Member{Key: name, Value: expression})
	}
	return nil
}

// isReference reports whether a text names a secret, and is not the secret itself.
func isReference(text string) bool {
	return strings.HasPrefix(text, "file:") || strings.HasPrefix(text, "${env:") || strings.HasPrefix(text, "${secret:")
}
