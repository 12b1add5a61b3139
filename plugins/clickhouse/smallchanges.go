package clickhouse

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A few changes need no staging table. Their units are files in the run folder. The commit puts rows and keys into a WITH
// clause, which has the names of the tables "all" and "keys". So its statements are the same as for staged changes.

const (
	// smallBytes limits the rows of such a run, and also its keys.
	smallBytes = 512 << 10
	// filePrefix begins the Store of a unit that is a file.
	filePrefix = "file:"
	// inlineData begins a table whose rows are part of the statement.
	inlineData = "format(RowBinary"
)

var _ rowsync.RowFileUser = (*writer)(nil)

// UseRowFiles implements rowsync.RowFileUser.
func (w *writer) UseRowFiles(files rowsync.RowFiles) {
	if w.addsVersions() && !w.design.RemovesOld && !slices.ContainsFunc(w.sync.Target, needsInsertOfItsOwn) {
		w.files = files
	}
}

// needsInsertOfItsOwn reports whether the values of a column need a format or a setting that the WITH clause lacks.
func needsInsertOfItsOwn(c plugins.Column) bool {
	t, err := parseType(c.SourceType, time.UTC)
	return err != nil || t.hasJSON() || c.Nullable && !t.Nullable
}

func isFile(store string) bool { return strings.HasPrefix(store, filePrefix) }

func (w *writer) putFile(ctx context.Context, data []byte) (store string, _ error) {
	name, err := w.files.Put(ctx, data)
	return filePrefix + name, err
}

func (w *writer) getFile(ctx context.Context, store string) ([]byte, error) {
	return w.files.Get(ctx, strings.TrimPrefix(store, filePrefix))
}

// keepSmallUnit writes the rows of a unit into a file, if they are few and none is staged yet.
func (w *writer) keepSmallUnit(ctx context.Context) error {
	if w.files == nil || w.into != "" || len(w.request) == 0 || len(w.request) > smallBytes {
		return nil
	}
	store, err := w.putFile(ctx, w.request)
	if err == nil {
		w.into, w.request = store, w.request[:0]
	}
	return err
}

var errManyChanges = errors.New("the changes are too many for one statement")

// inlineChanges returns the WITH clause, or errManyChanges.
func (w *writer) inlineChanges(ctx context.Context, units []plugins.Manifest, deletions plugins.Deletions) (string, error) {
	if w.files == nil {
		return "", errManyChanges
	}
	var rows, keys []byte
	for _, unit := range units {
		if unit.Store == "" {
			continue
		}
		if !isFile(unit.Store) || int64(len(rows))+unit.Counters.BytesWritten > smallBytes {
			return "", errManyChanges
		}
		data, err := w.getFile(ctx, unit.Store)
		if err != nil {
			return "", err
		}
		rows = append(rows, data...)
	}
	err := w.encodeKeys(ctx, deletions, smallBytes, func(block []byte) error {
		if keys = append(keys, block...); len(keys) > smallBytes {
			return errManyChanges
		}
		return nil
	})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("WITH %s AS %s, %s AS %s ", w.ownTable("all"), inlineTable(structureOf(w.sync.Target), rows),
		w.ownTable("keys"), inlineTable(structureOf(w.keyOf(w.sync.Target))+", weft_stays UInt8", keys)), nil
}

// structureOf leaves LowCardinality out, which RowBinary does not show. The server refuses it for some types.
func structureOf(columns []plugins.Column) string {
	return join(columns, func(c plugins.Column) string {
		return identifier(c.Name) + " " + unwrapped(c.SourceType, "LowCardinality")
	})
}

func inlineTable(structure string, rows []byte) string {
	if len(rows) == 0 { // version 24 refuses empty data
		return fmt.Sprintf("(SELECT * FROM null(%s))", literal(structure))
	}
	return fmt.Sprintf("(SELECT * FROM %s, %s, unhex('%x')))", inlineData, literal(structure), rows)
}

// hidingRows returns the settings that keep the rows in a statement out of the logs of the server.
func hidingRows(statement string) url.Values {
	settings := url.Values{}
	if at := strings.Index(statement, inlineData); at > 0 {
		settings.Set("log_queries_cut_to_length", strconv.Itoa(at))
	}
	return settings
}
