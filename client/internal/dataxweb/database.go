package dataxweb

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/look"
)

// Query returns the first rows of a SELECT in the database of DataX-Web.
type Query func(ctx context.Context, sql string) (*look.Head, error)

// row has the values of a row by their columns. NULL is an empty text.
type row map[string]string

func (r row) number(column string) int64 {
	n, _ := strconv.ParseInt(r[column], 10, 64) // the column is a whole number, and NULL counts as 0
	return n
}

// time returns a DATETIME; zero for NULL.
func (r row) time(column string, zone *time.Location) time.Time {
	t, _ := time.ParseInLocation(time.DateTime, r[column], zone)
	return t
}

// The values of job_info.increment_type.
const (
	byID        = 1
	byTime      = 2
	byPartition = 3
)

// Each statement has a %d for the last id of the previous page.
const (
	selectJobs = `SELECT j.id, j.add_time, j.job_desc, j.job_cron, j.trigger_status, j.child_jobid, j.glue_type, j.executor_handler,
 j.executor_route_strategy, j.executor_block_strategy, j.executor_timeout, j.alarm_email, j.jvm_param, j.job_json,
 j.increment_type, j.replace_param, j.replace_param_type, j.inc_start_time, j.inc_start_id, j.primary_key, j.reader_table,
 j.partition_info, j.last_handle_code, p.name AS project FROM job_info j LEFT JOIN job_project p ON p.id = j.project_id WHERE j.id > %d ORDER BY j.id`
	selectDataSources = `SELECT id, datasource_name, jdbc_url, jdbc_username, jdbc_password FROM job_jdbc_datasource
 WHERE status = 1 AND id > %d ORDER BY id`
	// The code 200 is a success. A run that was started and has not answered has the handle_code 0.
	selectHistories = `SELECT job_id AS id, MAX(CASE WHEN handle_code = 200 THEN trigger_time END) AS last_success,
 MAX(CASE WHEN handle_code = 200 THEN max_id END) AS last_max_id,
 MAX(CASE WHEN handle_code = 0 AND trigger_code = 200 THEN id END) AS active_run, MAX(id) AS last_run
 FROM job_log WHERE job_id > %d GROUP BY job_id ORDER BY job_id`
)

// PageRows is the most rows that a Query must return.
const PageRows = 1000

// Database has what the import needs from the tables of DataX-Web.
type Database struct {
	jobs, dataSources []row
	// histories sum up the log of each job, by its id.
	histories map[int64]row
}

// Read reads the tables. It reads the log first, so that a run which ends meanwhile counts as active.
func Read(ctx context.Context, query Query) (*Database, error) {
	histories, err := readAll(ctx, query, selectHistories)
	if err != nil {
		return nil, err
	}
	d := &Database{histories: map[int64]row{}}
	for _, h := range histories {
		d.histories[h.number("id")] = h
	}
	if d.jobs, err = readAll(ctx, query, selectJobs); err != nil {
		return nil, err
	}
	d.dataSources, err = readAll(ctx, query, selectDataSources)
	return d, err
}

func readAll(ctx context.Context, query Query, statement string) (rows []row, _ error) {
	for last := int64(-1); ; last = rows[len(rows)-1].number("id") {
		page, err := query(ctx, fmt.Sprintf(strings.ReplaceAll(statement, "\n", "")+" LIMIT %d", last, PageRows))
		switch {
		case err != nil:
			return nil, err
		case len(page.Dirty) > 0:
			return nil, refuse("read DataX-Web", "correct that row", "a row cannot be read: %s", page.Dirty[0])
		case len(page.Rows) == 0:
			return rows, nil
		}
		for _, values := range page.Rows {
			r := row{}
			for i, value := range values {
				if value != nil {
					r[page.Columns[i].Name] = *value
				}
			}
			rows = append(rows, r)
		}
	}
}
