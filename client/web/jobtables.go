package web

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// jobNames are the names that the text of a job has. The text need not load, as when it lacks its variables.
type jobNames struct {
	tables, connections []string
	// hasRules says that the job has many tables. Only a run knows those that a pattern selects.
	hasRules bool
}

var (
	tableKeys = strings.Fields("table tablename match as index collection collectionname topic")
	queryKeys = strings.Fields("query querysql customsql")
	// sqlText finds the strings and the comments of a query, which may have values.
	sqlText  = lazyregexp.New(`(?s)'(?:[^'\\]|\\.)*'|/\*.*?\*/|--[^\n]*`)
	sqlTable = lazyregexp.New("(?i)\\b(?:from|join)\\s+([\\pL\\pN_.`\"\\[\\]]+)")
)

func namesIn(text []byte) (names jobNames) {
	content := treeOf(text).At("job.content[0]")
	if content == nil {
		return names
	}
	for _, side := range []string{"reader", "writer"} {
		if n := content.At(side + ".connection"); n != nil && n.Kind == jsontree.String {
			names.connections = append(names.connections, n.Text)
		}
	}
	names.hasRules = content.Get("tables") != nil
	names.addTables("", content)
	return names
}

// addTables adds the tables that n names, unless a rule skips them. key is the key of n in its object, in lower case.
func (names *jobNames) addTables(key string, n *jsontree.Node) {
	if skip := n.Get("skip"); key == "tables" && skip != nil && skip.Text == "true" {
		return
	}
	for _, m := range n.Members {
		names.addTables(strings.ToLower(m.Key), m.Value)
	}
	for _, item := range n.Items {
		names.addTables(key, item)
	}
	switch {
	case n.Kind != jsontree.String:
	case slices.Contains(tableKeys, key):
		names.tables = append(names.tables, n.Text)
	case slices.Contains(queryKeys, key):
		for _, found := range sqlTable().FindAllStringSubmatch(sqlText().ReplaceAllString(n.Text, " ? "), -1) {
			names.tables = append(names.tables, found[1])
		}
	}
}

// tablesOfRun has the tables of the newest run of a job with many tables.
type tablesOfRun struct {
	run    string
	tables []string
}

// listedTables has the tables of runs on both back ends.
type listedTables struct {
	local, cluster listing[tablesOfRun]
}

func (l *listedTables) close() {
	l.local.close()
	l.cluster.close()
}

// jobSearch returns a test whether each word of a search is in the name, the file, an end or a table of a job.
// runs has the newest first.
func (s *Server) jobSearch(search string, files []listedFile, runs []listedRun) func(listedFile) bool {
	if strings.TrimSpace(search) == "" {
		return func(listedFile) bool { return true }
	}
	found, tablesOfJob := searchFor(search), s.tablesOfRuns(files, runs)
	return func(f listedFile) bool {
		own := []string{f.File, f.Name, f.Source, f.Target, f.From.Address(), f.To.Address(), f.From.Object, f.To.Object,
			f.From.Database + "." + f.From.Object, f.To.Database + "." + f.To.Object}
		return found(slices.Concat(own, f.names.tables, tablesOfJob[f.File])...)
	}
}

// tablesOfRuns returns the tables that the jobs with many tables had in their newest runs, by the files of the jobs.
func (s *Server) tablesOfRuns(files []listedFile, runs []listedRun) map[string][]string {
	var newest []listedRun
	filesOfRun := map[string][]string{}
	for file, own := range runsByFile(slices.DeleteFunc(slices.Clone(files), func(f listedFile) bool { return !f.names.hasRules }), runs) {
		for _, r := range own {
			newest, filesOfRun[r.RunID] = append(newest, r), append(filesOfRun[r.RunID], file)
			if r.State != job.StateFailed { // a failed one may not have known its tables
				break
			}
		}
	}
	state := stateOf[listedTables](s)
	all, _ := fromBoth(s, &state.local, &state.cluster, func(ctx context.Context, on operation.Backend) ([]tablesOfRun, error) {
		known := map[string]tablesOfRun{}
		for _, r := range slices.Concat(state.local.items(), state.cluster.items()) {
			known[r.run] = r
		}
		list := make([]tablesOfRun, len(newest))
		return list, parallel.Each(ctx, concurrentReports, newest, func(ctx context.Context, i int, r listedRun) error {
			if r.Backend != string(on) {
				return nil
			}
			list[i] = known[r.RunID]
			if list[i].run == "" {
				list[i] = s.readTablesOfRun(ctx, r)
			}
			return nil
		})
	})
	byJob := map[string][]string{}
	for _, r := range all {
		for _, file := range filesOfRun[r.run] {
			byJob[file] = append(byJob[file], r.tables...)
		}
	}
	return byJob
}

// readTablesOfRun returns the zero value if the run may still list its tables, or cannot be read.
func (s *Server) readTablesOfRun(ctx context.Context, listed listedRun) tablesOfRun {
	run, err := runhandle.Find(ctx, s.client, listed.RunID, runhandle.FindOptions{Backend: operation.Backend(listed.Backend)})
	if err != nil {
		return tablesOfRun{}
	}
	tables, err := run.Tables(ctx)
	if err != nil || len(tables) == 0 && !listed.State.Final() {
		return tablesOfRun{}
	}
	found := tablesOfRun{run: listed.RunID}
	for _, t := range tables {
		found.tables = append(found.tables, t.Table, t.Target)
	}
	return found
}

// jobsOfConnections returns the job files that name each connection.
func (s *Server) jobsOfConnections() map[string][]string {
	files := map[string][]string{}
	for _, f := range s.jobFiles().items {
		for _, name := range slices.Compact(slices.Clone(f.names.connections)) {
			files[name] = append(files[name], f.File)
		}
	}
	return files
}
