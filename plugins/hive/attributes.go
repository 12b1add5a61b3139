package hive

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// followAttributes plans the key, NOT NULL and the comments of a table of weft. They concern no file. last is what the
// table has stored.
func (f *follower) followAttributes(ctx context.Context, last made, release int) error {
	d, of := f.d, f.sourceDefinition(f.source)
	if of == nil || !f.driver.IsDeclared && d.Before == nil {
		return nil
	}
	if last.Table == nil {
		err := f.withMetastore(func(client *metastore.Client) (err error) {
			last.Declared, err = client.Declarations(ctx, f.table)
			return err
		})
		if err != nil {
			return err
		}
	}
	f.designConstraints(d, of, f.source, f.designed, release)
	d.made.Declared = d.Declared
	if !slices.Equal(last.Declared.Key, d.Declared.Key) {
		d.Redeclares = true
		f.addStep("the key becomes (%s)", strings.Join(d.Declared.Key, ", "))
	}
	if !schemachange.SameNames(last.Declared.NotNull, d.Declared.NotNull) {
		d.Redeclares = true
		f.addStep("the NOT NULL columns become (%s)", strings.Join(d.Declared.NotNull, ", "))
	}
	if !f.driver.IsDeclared || !d.with(sqlddl.WithComments) {
		return nil
	}
	return f.followComments(ctx, of, last)
}

func (f *follower) addStep(format string, args ...any) {
	f.d.Changes.Steps = append(f.d.Changes.Steps, fmt.Sprintf(format, args...))
}

// followComments changes the comments that are as weft has left them.
func (f *follower) followComments(ctx context.Context, of *plugins.Definition, last made) error {
	d := f.d
	quiet := &definition{made: d.made} // takes the findings, which would come again with each run
	wanted := slices.Clone(f.designed)
	for i := range wanted {
		f.completeColumn(quiet, f.source, i, &wanted[i])
	}
	ofTable := quiet.fitComment("the table", of.Comment, tableCommentLength)
	d.made.noteComments(ofTable, wanted)
	follows := func(name, have, want string) bool {
		return have != want && last.Table != nil && last.Comments[name] == checksumOf(have)
	}
	if f.config.Comment == "" && follows("", f.table.Parameters["comment"], ofTable) {
		d.NewComment = &ofTable
		f.addStep("%s", schemachange.CommentChange(""))
	}
	wanted = slices.DeleteFunc(wanted, func(c metastore.Column) bool {
		at := indexOf(d.Columns, c.Name)
		return at < 0 || !follows(c.Name, d.Columns[at].Comment, c.Comment)
	})
	if len(wanted) == 0 {
		return nil
	}
	if lost, err := f.constraintsAtRisk(ctx, wanted); len(lost) > 0 || err != nil {
		return err
	}
	d.Before = f.table.Storage.Columns
	for _, c := range wanted {
		d.Columns[indexOf(d.Columns, c.Name)].Comment = c.Comment
		f.addStep("%s", schemachange.CommentChange(c.Name))
	}
	return nil
}
