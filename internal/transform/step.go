package transform

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Step is one transform of a job. All its expressions and names mean the columns that it gets.
type Step struct {
	// Where keeps the rows for which it is true; empty keeps all.
	Where string `json:"where,omitempty"`
	// Columns replace the columns of their names, or follow the others.
	Columns []Computed `json:"columns,omitempty"`
	// Rename gives columns new names.
	Rename []Rename `json:"rename,omitempty"`
	// Drop lists the columns that do not pass.
	Drop []string `json:"drop,omitempty"`
	// Keep lists the only columns that pass, in their new order. Columns that the step adds follow, unless they are listed.
	Keep []string `json:"keep,omitempty"`
	// Optional has names in Columns, Rename and Drop. Their entries apply only to a table that has the column.
	Optional []string `json:"optional,omitempty"`
	// Keys are the secrets of HMAC, by name. Later steps use them too.
	Keys map[string]string `json:"keys,omitempty"`
	// Pseudonyms is the version of the results of mask_unique, in all steps. It is 0 for the first one.
	Pseudonyms int `json:"pseudonyms,omitempty"`
	// IsSelect marks the transformSql of ChunJun. Columns are then the whole result, and "*" stands for all columns.
	IsSelect bool `json:"select,omitempty"`
	// Transformer is one of DataX. The step then has nothing else.
	Transformer *Transformer `json:"transformer,omitempty"`
	// SnakeCase renames all columns. The loader adds such a step after those of the user. The step has nothing else.
	SnakeCase bool `json:"snakeCase,omitempty"`
	// Part is set in a step that the loader adds. The step then has nothing else.
	Part *Part `json:"part,omitempty"`
	// Places is nil if the step has no job file.
	Places *Places `json:"places,omitempty"`
}

// Computed is a column and its expression.
type Computed struct {
	// Name is the column.
	Name string `json:"name"`
	// Expression computes its value.
	Expression string `json:"expression"`
}

// Rename gives a column another name.
type Rename struct {
	// From and To are the old and the new name of a column.
	From string `json:"from"`
	To   string `json:"to"`
}

// Transformer is a call of a transformer of DataX. Column counts from 0.
type Transformer struct {
	// Name is that of the transformer.
	Name string `json:"name"`
	// Column counts from 0.
	Column int `json:"column"`
	// Arguments are its parameters.
	Arguments []string `json:"arguments"`
}

// Places says where the parts of a Step are in the job file, because types are checked without that file. The lists
// are in the order of those of the Step.
type Places struct {
	// File is the job file.
	File string `json:"file"`
	// Step and Where are the places of the step and of its condition.
	Step  Place `json:"step"`
	Where Place `json:"where,omitempty"`
	// Columns, Rename, Drop and Keep have the places of the step's entries, in their order.
	Columns []Place `json:"columns,omitempty"`
	Rename  []Place `json:"rename,omitempty"`
	Drop    []Place `json:"drop,omitempty"`
	Keep    []Place `json:"keep,omitempty"`
}

// Place maps a text to the job file. It has a Mark for the start of the text, and one after each escape, variable and
// line break.
type Place []Mark

// Mark is an offset in a text, in bytes, with its line and column.
type Mark [3]int

// BuiltFilePrefix begins the file name of a job that a command has built. Its user has never seen its lines.
const BuiltFilePrefix = "job of weft "

// locate returns the prefix of a message about an offset in a text: "orders.json:14:7".
func (p Place) locate(file, text string, offset int) string {
	if len(p) == 0 || strings.HasPrefix(file, BuiltFilePrefix) {
		return "transform"
	}
	offset = min(offset, len(text))
	mark := p[0]
	for _, m := range p[1:] {
		if m[0] <= offset {
			mark = m
		}
	}
	return fmt.Sprintf("%s:%d:%d", file, mark[1], mark[2]+utf8.RuneCountInString(text[min(mark[0], offset):offset]))
}
