// Package question describes a refusal that a person may override, as data.
//
// A guard marks its error with a Question, and the result of the run keeps that. weft accept stores a Choice in the ledger
// of the target. The next run meets the same guard, finds the Choice, and goes on. A flag has the same effect; see Permitted.
package question

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Question is what a guard wants to know about one table. It has no value of a row.
type Question struct {
	// Kind says what has happened.
	Kind Kind `json:"kind"`
	// Subject names the columns, the day or the run that the question is about. It is empty for the whole table.
	Subject string `json:"subject,omitempty"`
	// Columns are set if an answer lets only these columns pass.
	Columns []string `json:"columns,omitempty"`
	// Count says how many rows, partitions, files or tables are at stake, and Total how many the target has. 0 is unknown.
	Count int64 `json:"count,omitempty"`
	Total int64 `json:"total,omitempty"`
	// Evidence is a digest of what else the guard has found. Another digest is another danger.
	Evidence string `json:"evidence,omitempty"`
	// CanRemove says that the target has proven which rows are those of an unfinished run, or of changed files.
	CanRemove bool `json:"removable,omitempty"`
	// Answers has the possible answers.
	Answers []Answer `json:"answers,omitempty"`
}

// Answer is one way past a refusal.
type Answer struct {
	// Name is the argument of weft accept.
	Name string `json:"name"`
	// Effect says what happens to how many rows.
	Effect string `json:"effect"`
}

// About returns a question with the digest of some findings.
func (k Kind) About(subject string, evidence ...any) Question {
	q := Question{Kind: k, Subject: subject}
	if len(evidence) > 0 {
		q.Evidence = fmt.Sprintf("%.10x", sha256.Sum256(fmt.Appendln(nil, evidence...)))
	}
	return q
}

// AboutColumns returns a question whose answer holds for each of some columns.
func (k Kind) AboutColumns(columns []string, evidence ...any) Question {
	q := k.About(strings.Join(columns, ", "), evidence...)
	q.Columns = columns
	return q
}

// Counting returns the question with its Count and its Total.
func (q Question) Counting(count, total int64) Question {
	q.Count, q.Total = count, total
	return q
}

// As returns a question of another kind about the same findings.
func (q Question) As(kind Kind) Question {
	q.Kind = kind
	return q
}

// Asked returns the question with its Answers.
func (q Question) Asked() *Question {
	q.Answers = nil
	for _, a := range kinds[q.Kind].answers {
		removesRows := a.name == Remove || q.Kind == ChangedFiles && a.name == replaceRows
		if !removesRows || q.CanRemove {
			q.Answers = append(q.Answers, Answer{Name: a.name, Effect: a.effect(q)})
		}
	}
	return &q
}

// Offers reports whether an answer has this name.
func (q Question) Offers(name string) bool { return q.EffectOf(name) != "" }

// EffectOf returns the effect of an answer; "" if there is no such answer.
func (q Question) EffectOf(name string) string {
	for _, a := range q.Answers {
		if a.Name == name {
			return a.Effect
		}
	}
	return ""
}

// Mark returns an error with the same text as refusal, in which Of finds the question.
func (q Question) Mark(refusal error) error { return &markedError{refusal, q.Asked()} }

// Of returns the question of an error; nil if it has none.
func Of(err error) *Question {
	if marked, ok := errors.AsType[*markedError](err); ok {
		return marked.question
	}
	return nil
}

type markedError struct {
	error
	question *Question
}

func (e *markedError) Unwrap() error { return e.error }

// Choice is the answer that a person has given to a question.
type Choice struct {
	// Question lacks its Answers.
	Question
	Answer string `json:"answer"`
}

// Choose returns the choice of an answer.
func (q Question) Choose(answer string) Choice {
	q.Answers = nil
	return Choice{Question: q, Answer: answer}
}

// Reach returns how far the answer holds.
func (c Choice) Reach() Reach {
	if c.lasts() {
		return AllLoads
	}
	return kinds[c.Kind].reach
}

func (c Choice) lasts() bool {
	return slices.ContainsFunc(kinds[c.Kind].answers, func(a answer) bool { return a.name == c.Answer && a.lasts })
}

// AllowsMassDeletes reports whether the answer is the lasting permission of a table. That holds for each job and each part.
func (c Choice) AllowsMassDeletes() bool { return c.Kind == MassDelete && c.Answer == Always }

// HasColumn reports whether the question is about a column.
func (q Question) HasColumn(name string) bool {
	return slices.ContainsFunc(q.Columns, func(own string) bool { return strings.EqualFold(own, name) })
}

// Covers reports whether the person has seen the danger of a later question. A source changes between two runs, so the
// count may have grown by a tenth. But it must not have grown to all that the target has.
func (c Choice) Covers(q Question) bool {
	if c.AllowsMassDeletes() {
		return q.Kind == MassDelete
	}
	hasSubject := c.Subject == q.Subject
	if len(q.Columns) > 0 {
		hasSubject = !slices.ContainsFunc(q.Columns, func(name string) bool { return !c.HasColumn(name) })
	}
	isNoGreater := q.Count <= c.Count+c.Count/10 && (c.takesAll() || !q.takesAll())
	return c.Kind == q.Kind && hasSubject && c.Evidence == q.Evidence && (isNoGreater || c.lasts())
}

func (q Question) takesAll() bool { return q.Total > 0 && q.Count >= q.Total }
