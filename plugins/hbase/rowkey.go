package hbase

import (
	"bytes"
	"crypto/md5"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// keyTerm is a piece of a row key: a literal, a column or a digest.
type keyTerm struct {
	literal string
	md5     []keyTerm
	// A column is a name in an expression, or a part of a list with its index. The layout finds its field.
	name  string
	part  *KeyPart
	index int
	field *writeField
	// javaTime says that the field is a time whose fraction has at least one digit and no other zeros at its end.
	javaTime bool
}

// appendKey appends the key of a row whose fields are encoded.
func appendKey(dst []byte, terms []keyTerm, row int) []byte {
	for i := range terms {
		switch t := &terms[i]; {
		case t.javaTime:
			whole, fraction, _ := bytes.Cut(t.field.encoded.Bytes(row), []byte("."))
			if fraction = bytes.TrimRight(fraction, "0"); len(fraction) == 0 {
				fraction = []byte("0")
			}
			dst = append(append(append(dst, whole...), '.'), fraction...)
		case t.field != nil:
			dst = append(dst, t.field.encoded.Bytes(row)...)
		case t.md5 != nil:
			start := len(dst)
			dst = appendKey(dst, t.md5, row)
			sum := md5.Sum(dst[start:])
			dst = hex.AppendEncode(dst[:start], sum[:])
		default:
			dst = append(dst, t.literal...)
		}
	}
	return dst
}

const maxExpressionBytes = 4096

// parseKeyExpression reads an expression of a row key:
//
//	expression = name | { literal | "$(" name ")" | "md5(" expression ")" | "string(" expression ")" }
//
// With flinkx, underscores are added and dropped as that tool does it, so that a job writes the same keys.
func parseKeyExpression(text string, flinkx bool) ([]keyTerm, error) {
	if len(text) > maxExpressionBytes {
		return nil, fmt.Errorf("the expression has %d bytes; the limit is %d", len(text), maxExpressionBytes)
	}
	p := keyParser{rest: text, flinkx: flinkx}
	var before, after keyTerm
	if flinkx && strings.Contains(text, "(") { // it keeps one underscore at each end of the whole key
		if strings.HasPrefix(text, "_") {
			before.literal, p.rest = "_", text[1:]
		}
		if strings.HasSuffix(text, "_") {
			after.literal = "_"
		}
	}
	terms, err := p.expression()
	if err == nil && p.rest != "" {
		err = errors.New("a parenthesis is closed but not opened")
	}
	if err != nil {
		return nil, fmt.Errorf("row key %.100q: %w", text, err)
	}
	return append(append([]keyTerm{before}, terms...), after), nil
}

type keyParser struct {
	rest   string
	flinkx bool
}

// text takes everything up to the next parenthesis.
func (p *keyParser) text() (text string) {
	end := strings.IndexAny(p.rest, "()")
	if end < 0 {
		end = len(p.rest)
	}
	text, p.rest = p.rest[:end], p.rest[end:]
	return text
}

func (p *keyParser) take(parenthesis string) (found bool) {
	p.rest, found = strings.CutPrefix(p.rest, parenthesis)
	return found
}

func (p *keyParser) expression() (terms []keyTerm, err error) {
	for {
		text := p.text()
		if !p.take("(") {
			if terms == nil {
				return columnTerm(text)
			}
			if p.flinkx {
				text = strings.TrimRight("_"+strings.TrimPrefix(text, "_"), "_")
			}
			return append(terms, keyTerm{literal: text}), nil
		}
		literal, isColumn := strings.CutSuffix(text, "$")
		if !isColumn {
			literal = strings.TrimRight(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789")
		}
		called, err := p.call(text[len(literal):])
		if err != nil {
			return nil, err
		}
		if p.flinkx && (literal == "" || strings.HasSuffix(literal, "_")) { // it refuses other literals before a call
			if literal = strings.TrimPrefix(literal, "_"); terms != nil {
				literal = "_" + literal
			}
		}
		terms = append(append(terms, keyTerm{literal: literal}), called...)
	}
}

// call reads the argument of a function and the closing parenthesis.
func (p *keyParser) call(function string) (terms []keyTerm, err error) {
	switch strings.ToLower(function) {
	case "$":
		terms, err = columnTerm(p.text())
	case "string":
		terms, err = p.expression()
	case "md5":
		terms, err = p.expression()
		terms = []keyTerm{{md5: terms}}
	default:
		return nil, fmt.Errorf("the function %q is not known: use $(column), md5(...) or string(...)", function)
	}
	if err == nil && !p.take(")") {
		err = errors.New("a parenthesis is not closed")
	}
	return terms, err
}

func columnTerm(name string) ([]keyTerm, error) {
	if name == "" {
		return nil, errors.New("the name of a column is missing")
	}
	return []keyTerm{{name: name}}, nil
}
