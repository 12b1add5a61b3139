package transform

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// Env is what the steps of a run share.
type Env struct {
	Zone *time.Location
	// Now is the time of the run.
	Now         time.Time
	MaxRowBytes int
	// IsPlanning says that no run has begun with the steps, so that doubtful ones can still be refused.
	IsPlanning bool
}

// Program is a list of steps for given columns. It is for one goroutine.
type Program struct {
	// Columns are those of the result.
	Columns []plugins.Column
	// Warnings name columns that are hashed or masked, and also reach the result without that.
	Warnings []plugins.Finding

	steps   Steps
	source  []plugins.Column
	lineage []lineage  // of Columns
	origins [][]Origin // of Columns
	filters []int      // columns of the source that conditions read
	printed []int      // inferred decimals of the source that expressions use as text
	// isHidden and isUsed have an entry for each column of the source. A used one is read by an expression.
	isHidden, isUsed []bool
	// masked has the place of a masking expression, by the column of the source that it reads.
	// exposed names an expression that reads it without a mask.
	masked, exposed map[int]string
	stages          []*stage
	env             expr.Env
	// partColumns are those that a Part has added.
	partColumns []string
	// masksTexts says that mask_unique may get a text.
	masksTexts bool
	// These are the places of source_schema(), source_table() and source_file(); empty if they are not called.
	schemaCall, tableCall, fileCall string
}

// lineage says what a column has become of.
type lineage struct {
	// source is the column of the source that it is or replaces; -1 for a new one.
	source int
	// isComputed is false if it has the values of that column.
	isComputed bool
	// isMaskedUniquely says that it has the unique masks of that column's values, so that its keys still hold.
	isMaskedUniquely bool
}

// Compile checks the steps against the columns of a source. Its errors point into the job file.
func Compile(steps []Step, source []plugins.Column, env Env) (*Program, error) {
	p := &Program{Columns: source, steps: steps, source: source, isUsed: make([]bool, len(source)), masked: make(map[int]string), exposed: make(map[int]string),
		env: expr.Env{Zone: env.Zone, Now: env.Now, MaxRowBytes: env.MaxRowBytes, Keys: make(map[string]plugins.Secret), Pseudonyms: Steps(steps).Pseudonyms()}}
	for i := range source {
		p.lineage, p.origins = append(p.lineage, lineage{source: i}), append(p.origins, []Origin{{Source: i}})
	}
	for _, step := range steps {
		for name, value := range step.Keys {
			p.env.Keys[name] = plugins.NewSecret(value)
		}
		if step.Places == nil {
			step.Places = &Places{}
		}
		p.env.ExpandsCase, p.env.RefusesHiveEscapes = step.IsSelect, env.IsPlanning && !step.IsSelect
		c := compiler{Program: p, step: step, stage: &stage{}, delivered: p.Columns}
		p.Columns = typedColumns(p.Columns)
		if err := c.compile(); err != nil {
			return nil, err
		}
	}
	p.isHidden = slices.Repeat([]bool{true}, len(source))
	for _, l := range p.lineage {
		if !l.isComputed {
			p.isHidden[l.source] = false
		}
	}
	for _, i := range slices.Sorted(maps.Keys(p.masked)) {
		if !p.isHidden[i] {
			p.Warnings = append(p.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "transform",
				Text: fmt.Sprintf("%s: column %q is masked here, but the target also gets it unchanged", p.masked[i], source[i].Name),
				Hint: fmt.Sprintf(`to hide it, give the expression the name %q, or add the column to "drop"`, source[i].Name)})
		} else if other := p.exposed[i]; other != "" {
			p.Warnings = append(p.Warnings, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "transform",
				Text: fmt.Sprintf("%s is computed from the clear values of %q, which another expression masks", other, source[i].Name),
				Hint: "all expressions of a transform see the row of the source; mask the value there too, if it must not reach the target"})
		}
	}
	return p, nil
}

// Hidden returns the names of the columns of the source that do not reach the result unchanged.
func (p *Program) Hidden() (names []string) {
	for i, c := range p.source {
		if p.isHidden[i] {
			names = append(names, c.Name)
		}
	}
	return names
}

// FitSource is plugins.FitSource for a job with a transform, whose Program has given result. It widens only columns
// that no expression reads, and does so in the source too. An inferred column that an expression reads can still reach
// the target as text: the expression then gets it through Column.ReadAs.
func (p *Program) FitSource(source, result, target []plugins.Column) {
	for i, l := range p.lineage {
		switch {
		case l.isComputed:
		case !p.isUsed[l.source]:
			plugins.FitSource(result[i:i+1], target[i:i+1])
			plugins.FitSource(source[l.source:l.source+1], target[i:i+1])
		case target[i].Kind == plugins.KindString && isParsed(source[l.source]):
			typed := source[l.source]
			plugins.FitSource(result[i:i+1], target[i:i+1])
			plugins.FitSource(source[l.source:l.source+1], target[i:i+1])
			source[l.source].ReadAs = &typed
		}
	}
	p.keepPrintedDigits(source, result)
}

// keepPrintedDigits lets the reader deliver 7.5, not 7.50000, where an expression uses an inferred decimal as text.
func (p *Program) keepPrintedDigits(source, result []plugins.Column) {
	for _, i := range p.printed {
		if typed := source[i]; typed.ReadAs == nil {
			source[i].Precision, source[i].Scale, source[i].ReadAs = 0, 0, &typed
		}
	}
	for i, l := range p.lineage {
		if !l.isComputed && slices.Contains(p.printed, l.source) {
			result[i].Precision, result[i].Scale = 0, 0
		}
	}
}

// compiler adds one step to a Program, whose Columns are still those that the step gets.
type compiler struct {
	*Program
	step  Step
	stage *stage
	// delivered are the columns that the step gets. Columns has the types with which its expressions read them.
	delivered []plugins.Column
	// results has an entry for each column of the step's result.
	results []result
}

type result struct {
	plugins.Column
	output
	lineage
	madeOf    []Origin
	isDropped bool
	// namedAt is where the step gives the column its name; empty if it keeps it.
	namedAt string
}

func (c *compiler) compile() (err error) {
	if !c.step.IsSelect {
		c.passAll()
	}
	for _, part := range []func() error{c.transformer, c.where, c.columns, c.drop, c.rename, c.keep, c.snakeCase, c.part} {
		if err := part(); err != nil {
			return err
		}
	}
	c.results = slices.DeleteFunc(c.results, func(r result) bool { return r.isDropped })
	if err := c.checkNames(); err != nil {
		return err
	}
	if err := c.stage.prepareParsers(c.delivered, c.env.Zone); err != nil {
		return err
	}
	c.Columns, c.Program.lineage, c.origins = nil, nil, nil
	for _, r := range c.results {
		if r.output.name = r.Name; r.isComputed {
			r.IsInferred, r.HasCodes, r.SampledDigits = false, false, 0
		}
		c.Columns, c.Program.lineage = append(c.Columns, r.Column), append(c.Program.lineage, r.lineage)
		c.stage.outputs, c.origins = append(c.stage.outputs, r.output), append(c.origins, r.madeOf)
	}
	c.stages = append(c.stages, c.stage)
	return nil
}

func (c *compiler) passAll() {
	for i := range c.Columns {
		c.pass(i)
	}
}

// pass adds an input to the results. A second copy counts as computed, because it needs a vector of its own.
func (c *compiler) pass(i int) {
	r := result{Column: c.delivered[i], output: output{input: i}, lineage: c.lineage[i], madeOf: c.origins[i]}
	if c.step.IsSelect && slices.ContainsFunc(c.results, func(r result) bool { return r.compute == nil && r.input == i }) {
		c.use(i)
		r.Column, r.compute, r.isComputed = c.Columns[i], copyOf(i), true
	}
	c.results = append(c.results, r)
}

func (c *compiler) use(input int) {
	if l := c.lineage[input]; !l.isComputed {
		c.isUsed[l.source] = true
	}
	if c.delivered[input].ReadAs != nil {
		c.stage.parse(input)
	}
}

// at returns the place of the start of entry i of a list.
func (c *compiler) at(list []Place, i int) string {
	return placeOf(list, i).locate(c.step.Places.File, "", 0)
}

func placeOf(list []Place, i int) Place {
	if i < len(list) {
		return list[i]
	}
	return nil
}

func mistake(at, hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema, Op: at, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// maskingFunctions usually serve to hide their argument.
var maskingFunctions = []string{"md5", "sha", "sha1", "sha2", "sha256", "hmac", "mask", "mask_first_n", "mask_last_n", "mask_show_first_n", "mask_show_last_n", "mask_hash", expr.UniqueMask}

// expression compiles a text. what names it in messages.
func (c *compiler) expression(text string, place Place, what string,
	compile func(*expr.Expr, []plugins.Column, *expr.Env) (*expr.Program, error)) (*expr.Expr, *expr.Program, error) {
	e, err := expr.Parse(text)
	var program *expr.Program
	if err == nil {
		program, err = compile(e, c.Columns, &c.env)
	}
	if err != nil {
		offset, message := 0, err.Error()
		if located, ok := errors.AsType[*expr.Error](err); ok {
			offset, message = located.Offset, located.Message
		}
		return nil, nil, mistake(place.locate(c.step.Places.File, text, offset), "", "%s: %s", what, message)
	}
	at := place.locate(c.step.Places.File, text, 0)
	for _, input := range program.Printed() {
		c.printed = append(c.printed, c.lineage[input].source)
	}
	if e.Calls("source_table") {
		c.tableCall = at
	}
	if e.Calls("source_schema") {
		c.schemaCall = at
	}
	if e.Calls("source_file") {
		c.fileCall = at
	}
	return e, program, nil
}

func (c *compiler) where() error {
	if c.step.Where == "" {
		return nil
	}
	_, program, err := c.expression(c.step.Where, c.step.Places.Where, "where", (*expr.Expr).CompileCondition)
	if err != nil {
		return err
	}
	for _, input := range program.Inputs() {
		c.use(input)
	}
	c.filterBy(program.Inputs()...)
	c.stage.filter = program.Filter
	return nil
}

func (c *compiler) columns() error {
	for i, computed := range c.step.Columns {
		if c.isAbsent(computed.Name) {
			continue
		}
		if c.step.IsSelect && computed.Expression == "*" {
			c.passAll()
		} else if err := c.column(i, computed); err != nil {
			return err
		}
	}
	return nil
}

func (c *compiler) column(i int, computed Computed) error {
	at := c.at(c.step.Places.Columns, i)
	e, program, err := c.expression(computed.Expression, placeOf(c.step.Places.Columns, i), fmt.Sprintf("column %q", computed.Name), (*expr.Expr).Compile)
	if err != nil {
		return err
	}
	c.notePseudonyms(e, program)
	inputs := program.Inputs()
	if _, isBare := e.Column(); isBare && c.step.IsSelect {
		c.pass(inputs[0])
		c.results[len(c.results)-1].Name = computed.Name
		return nil
	}
	masks := len(inputs) == 1 && slices.ContainsFunc(maskingFunctions, e.Calls)
	for _, input := range inputs {
		switch l := c.lineage[input]; {
		case l.isComputed:
		case masks:
			c.masked[l.source] = at
		case !slices.ContainsFunc(maskingFunctions, e.Calls):
			c.exposed[l.source] = fmt.Sprintf("%s: column %q", at, computed.Name)
		}
		c.use(input)
	}
	r := result{Column: program.Result().AsText(), output: output{compute: program.Eval}, lineage: lineage{source: -1, isComputed: true}, namedAt: at}
	r.Name, r.madeOf = computed.Name, c.computedFrom(inputs, e.ReadsOnlyThrough(maskingFunctions))
	isNull := strings.EqualFold(strings.TrimSpace(computed.Expression), "null") // it can only be meant to blank a column
	if c.step.IsSelect || !isNull && !slices.ContainsFunc(c.Columns, named(computed.Name)) {
		c.results = append(c.results, r)
		return nil
	}
	input, err := c.find(computed.Name, at, "columns")
	if err != nil {
		return err
	}
	if c.results[input].compute != nil {
		return mistake(at, "remove one of them", "columns: column %q has two expressions", c.Columns[input].Name)
	}
	if was := c.Columns[input]; isNull {
		r.Column, r.compute = was, nullsOf(was.Kind)
		r.Nullable, r.Constant = true, nil
	}
	r.isMaskedUniquely = uniqueMaskKey(computed) != "" && !c.lineage[input].isComputed
	if was := c.Columns[input]; r.isMaskedUniquely && takesUniqueMask(was) {
		r.Column = was
	}
	r.Name, r.source, r.namedAt = c.Columns[input].Name, c.lineage[input].source, ""
	c.results[input] = r
	return nil
}

// isAbsent reports whether a column is optional, and the step does not get it.
func (c *compiler) isAbsent(name string) bool {
	return slices.Contains(c.step.Optional, name) && !slices.ContainsFunc(c.Columns, named(name))
}

func named(name string) func(plugins.Column) bool {
	return func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) }
}

// find returns the index of an input. key names the setting in messages.
func (c *compiler) find(name, at, key string) (int, error) {
	i, err := expr.Find(c.Columns, name)
	if err != nil {
		return 0, mistake(at, "", "%s: %w", key, err)
	}
	return i, nil
}

func (c *compiler) drop() error {
	for i, name := range c.step.Drop {
		if c.isAbsent(name) {
			continue
		}
		at := c.at(c.step.Places.Drop, i)
		input, err := c.find(name, at, "drop")
		if err != nil {
			return err
		}
		if c.results[input].compute != nil {
			return mistake(at, "remove one of the two", "drop: column %q also has an expression", name)
		}
		c.results[input].isDropped = true
	}
	return nil
}

func (c *compiler) rename() error {
	for i, rename := range c.step.Rename {
		if c.isAbsent(rename.From) {
			continue
		}
		at := c.at(c.step.Places.Rename, i)
		input, err := c.find(rename.From, at, "rename")
		if err != nil {
			return err
		}
		r := &c.results[input]
		if r.isDropped && rename.From == rename.To { // it only confirms a change of the column's mask
			continue
		}
		if r.isDropped || r.namedAt != "" {
			return mistake(at, "remove one of the two", "rename: column %q is also dropped, or renamed twice", rename.From)
		}
		r.Name, r.namedAt = rename.To, at
	}
	return nil
}

// checkNames refuses a result without columns, and new names that another column has. The names of a SELECT do not
// count, because its columns are matched by position.
func (c *compiler) checkNames() error {
	if len(c.results) == 0 {
		return mistake(c.at(c.step.Places.Drop, 0), "", "drop: no column is left")
	}
	count := make(map[string]int)
	for _, r := range c.results {
		count[strings.ToLower(r.Name)]++
	}
	for _, r := range c.results {
		if r.namedAt != "" && count[strings.ToLower(r.Name)] > 1 && !c.step.IsSelect {
			return mistake(r.namedAt, "choose another name, or drop the other column", "the result has two columns named %q", r.Name)
		}
	}
	return nil
}
