package plugins

import "bytes"

// arrayText is the text of an array of PostgreSQL, taken apart. Its memory is reused.
type arrayText struct {
	// shape has the brackets and commas of JSON, and elementMark in the place of each element.
	shape []byte
	// elements has their texts, without quotes and escapes.
	elements Vector
	// dimensions is 0 for the empty array.
	dimensions int
}

const elementMark = 'e'

// parse returns false for a text that is no array, and for an array that does not begin at 1, such as [0:1]={7,8}.
func (a *arrayText) parse(text []byte) bool {
	a.shape, a.dimensions = a.shape[:0], 0
	a.elements.Reset(KindString)
	depth, last := 0, byte(',')
	for len(text) > 0 {
		mark, rest := byte(elementMark), text[1:]
		switch text[0] {
		case '{':
			mark = '['
			depth++
		case '}':
			mark = ']'
			depth--
		case ',':
			mark = ','
		default:
			rest, a.dimensions = a.cutElement(text), depth
		}
		beginsValue, needsValue := mark == '[' || mark == elementMark, last == '[' || last == ','
		if isEmpty := last == '[' && mark == ']'; beginsValue != needsValue && !isEmpty || depth == 0 && len(rest) > 0 {
			return false
		}
		a.shape, last, text = append(a.shape, mark), mark, rest
	}
	return depth == 0 && last == ']'
}

// cutElement adds the element with which text begins, and returns what follows it.
func (a *arrayText) cutElement(text []byte) (rest []byte) {
	v := &a.elements
	if text[0] != '"' {
		end := bytes.IndexAny(text, ",}")
		if end < 0 {
			end = len(text)
		}
		if string(text[:end]) == "NULL" {
			v.AppendNull()
		} else {
			v.AppendBytes(text[:end])
		}
		return text[end:]
	}
	i := 1
	for ; i < len(text) && text[i] != '"'; i++ {
		if text[i] == '\\' && i+1 < len(text) {
			i++
		}
		v.Data = append(v.Data, text[i])
	}
	v.EndValue()
	return text[min(i+1, len(text)):]
}

// appendList appends the array as JSON. values has its elements, and appendElement gets those that are not NULL.
func (a *arrayText) appendList(dst []byte, values *Vector, appendElement func(dst []byte, v *Vector, i int) []byte) []byte {
	next := 0
	for _, mark := range a.shape {
		if mark != elementMark {
			dst = append(dst, mark)
			continue
		}
		if values.IsNull(next) {
			dst = append(dst, "null"...)
		} else {
			dst = appendElement(dst, values, next)
		}
		next++
	}
	return dst
}
