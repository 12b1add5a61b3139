package start

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Two jobs of any names harm each other if they move the same table of a source into the same table of a target. This file
// finds that in their settings. It needs the secrets in clear, because a URL may be one. What it cannot tell is no evidence.

// place is the server and the database of a reader or a writer.
type place struct{ host, database string }

// placeOf also reports whether the side names a local file by a relative path.
func placeOf(side job.Side) (_ place, isRelative bool) {
	e, _ := route.Endpoints(&job.Spec{Reader: side, Writer: side})
	p := place{strings.Replace(strings.ToLower(e.Host), "localhost", "127.0.0.1", 1), e.Database}
	if side.Plugin == "sqlite" {
		p.database, _ = filepath.Abs(e.Database) // without a working folder the run fails
		return p, !filepath.IsAbs(e.Database)
	}
	return p, p == place{} && !filepath.IsAbs(e.Object)
}

// hasSamePlaces reports whether a stored job reads and writes in the databases of the next one.
func hasSamePlaces(stored, next *job.Spec) bool {
	for _, sides := range [][2]job.Side{{stored.Reader, next.Reader}, {stored.Writer, next.Writer}} {
		earlier, isRelative := placeOf(sides[0])
		if own, _ := placeOf(sides[1]); own != earlier || isRelative && isOfOtherFolder(stored, next) {
			return false
		}
	}
	return true
}

// isOfOtherFolder reports whether a stored job seems to have another working folder than this process.
func isOfOtherFolder(stored, next *job.Spec) bool {
	if stored.File == "" {
		return stored.Route != "" && stored.Route != route.Between(stored)
	}
	here, _ := os.Getwd() // without it all files are below it
	isBeside := filepath.Dir(stored.File) == filepath.Dir(next.File) || stored.TeamFile != "" && next.TeamFile != ""
	return !isBeside && !strings.HasPrefix(stored.File, here+"/")
}

// addressKeys are the settings that say where an object is without a place. objectKeys name it, or a part of it.
var (
	addressKeys = []string{"path", "warehouse", "brokers", "brokerList"}
	objectKeys  = []string{"object", "objects", "fileName", "prefix", "pathPrefix", "sheet", "index", "collection", "collectionName", "dbName",
		"topic", "partition", "partitions", "partitionName"}
)

var schemaInURL = lazyregexp.New(`(?i)[?&;](?:currentSchema|search_path|schema)=([^&;"]+)`)

// objectsOf names the tables or files of the side of one table, in one spelling.
func objectsOf(side job.Side) (objects []string) {
	settings := gjson.ParseBytes(side.Config)
	textOf := func(keys []string) (text string) {
		for _, key := range keys {
			for _, value := range settings.Get(key).Array() {
				if value.String() != "" {
					text += " " + key + "=" + strings.TrimSuffix(value.String(), "/")
				}
			}
		}
		return text
	}
	at, _ := placeOf(side)
	address := textOf(addressKeys)
	if address == "" && at == (place{}) {
		return nil
	}
	rest := address + textOf(objectKeys)
	schema := settings.Get("schema").Str
	if found := schemaInURL().FindSubmatch(side.Config); found != nil {
		schema = cmp.Or(schema, string(found[1]))
	}
	for _, table := range slices.Concat(settings.Get("table").Array(), settings.Get("connection.#.table|@flatten").Array()) {
		objects = append(objects, plainTable(table.String(), schema, at.database)+rest)
	}
	if len(objects) == 0 && rest != "" {
		return []string{rest}
	}
	return objects
}

// plainTable returns the name of a table without quotes, and without the usual schema.
func plainTable(name, schema, database string) string {
	if !strings.Contains(name, ".") {
		name = schema + "." + name
	}
	name = strings.NewReplacer(`"`, "", "`", "", "[", "", "]", "").Replace(strings.ToLower(name))
	for _, usual := range []string{"", "public", "dbo", "main", strings.ToLower(database)} {
		if short, isUsual := strings.CutPrefix(name, usual+"."); isUsual {
			return short
		}
	}
	return name
}

// move is the way from one table of a source to one of a target, or to its partition.
type move struct{ from, to string }

// rows says which rows take a move, and what they look like afterwards.
type rows struct {
	// selection is empty for all rows.
	selection, shape string
	// table is the name in a job with many tables.
	table string
}

// mayShare is false if each side has a filter of its own.
func (r rows) mayShare(other rows) bool {
	return r.selection == other.selection || r.selection == "" || other.selection == ""
}

// moves has all that a job writes.
type moves map[move][]rows

// movesOf ignores tables if the job has only one.
func movesOf(spec *job.Spec, tables []job.Table) moves {
	all := moves{}
	for _, one := range spec.TableJobs(tables) {
		unlimited := *one
		unlimited.Setting.Limit = 0
		r := rows{selection: unlimited.Selection(), shape: shapeOf(one)}
		if one.Table != nil {
			r.table = one.Table.Name
		}
		sources := objectsOf(one.Reader)
		if len(sources) == 0 && r.selection != "" && hasPlace(one.Reader) { // a query
			sources = []string{r.selection}
		}
		for _, to := range objectsOf(one.Writer) {
			for _, from := range sources {
				all[move{from, to}] = append(all[move{from, to}], r)
			}
		}
	}
	return all
}

func hasPlace(side job.Side) bool {
	at, _ := placeOf(side)
	return at != place{}
}

// shapeOf describes the columns that the job of one table reads, and what its transforms make of them.
func shapeOf(one *job.Spec) string {
	var steps []job.Transform
	hasEffect := false
	for _, step := range one.Transforms {
		step.Where, step.Places, step.Part = "", nil, nil
		if text, _ := json.Marshal(step); string(text) == "{}" { // all parts come from JSON
			continue
		}
		steps = append(steps, step)
		hasEffect = hasEffect || !reflect.DeepEqual(step, job.Transform{Keys: step.Keys, Pseudonyms: step.Pseudonyms})
	}
	if !hasEffect {
		steps = nil
	}
	columns := gjson.GetBytes(one.Reader.Config, "column|@ugly").Raw
	if columns == `["*"]` {
		columns = ""
	}
	text, _ := json.Marshal(steps) // the same
	return columns + string(text)
}

// find reports whether two jobs have a move for whose rows isWanted holds. table is the first such name, if they have names.
func (m moves) find(others moves, isWanted func(own, other rows) bool) (table string, isFound bool) {
	for way, list := range m {
		for _, own := range list {
			for _, other := range others[way] {
				if name := cmp.Or(own.table, other.table); isWanted(own, other) && (!isFound || name < table) {
					table, isFound = name, true
				}
			}
		}
	}
	return table, isFound
}

// doublesFollower reports whether two followers would write the same rows, or undo each other's transforms.
func doublesFollower(own, follower rows) bool {
	return own.selection == follower.selection || own.mayShare(follower) && own.shape != follower.shape
}

// undoesFollower reports whether a single run would write rows of another shape than a follower does.
func undoesFollower(own, follower rows) bool { return own.shape != follower.shape }
