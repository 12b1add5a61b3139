package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
)

// queryLimit bounds one statement: the first of a fresh server takes 3 s on an idle machine.
const queryLimit = 10 * time.Minute

// Query runs statements in one session of HiveServer2 and returns the rows of the last one. Values are text, and NULL
// is "NULL". Cast columns of other types to string.
func (h *Hive) Query(ctx context.Context, statements ...string) ([][]string, error) {
	values, err := h.Values(ctx, statements...)
	var rows [][]string
	for _, row := range values {
		texts := make([]string, len(row))
		for i, value := range row {
			if texts[i] = "NULL"; value != nil {
				texts[i] = *value
			}
		}
		rows = append(rows, texts)
	}
	return rows, err
}

// Values is Query with nil for NULL.
func (h *Hive) Values(ctx context.Context, statements ...string) ([][]*string, error) {
	if h.ServerAddr == "" {
		return nil, errors.New("query hive: it was started without HiveOptions.Queries")
	}
	ctx, cancel := context.WithTimeout(ctx, queryLimit)
	defer cancel()
	address, err := hiveserver.ParseURL(h.JDBCURL())
	if err != nil {
		return nil, err
	}
	session, err := hiveserver.Open(ctx, hiveserver.Options{URL: address, User: osUser(), ConnectTimeout: queryLimit})
	if err != nil {
		return nil, fmt.Errorf("query hive: %w", err)
	}
	defer session.Close()
	result := &hiveserver.Result{}
	for _, statement := range statements {
		if result, err = session.Query(ctx, statement); err != nil {
			return nil, fmt.Errorf("query hive: %q: %w", statement, err)
		}
	}
	return result.Rows, nil
}

// JDBCURL is the address of HiveServer2 as a job has it.
func (h *Hive) JDBCURL() string { return "jdbc:hive2://" + h.ServerAddr + "/default;auth=noSasl" }
