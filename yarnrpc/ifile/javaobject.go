package ifile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
)

// Marks of Java's serialisation (Java Object Serialization Specification, chapter 6).
const (
	streamHeader = 0xaced0005
	tagNull      = 0x70
	tagReference = 0x71
	tagClass     = 0x72
	tagObject    = 0x73
	tagString    = 0x74
	tagBlock     = 0x77
	tagEnd       = 0x78
	tagEnum      = 0x7e
	firstHandle  = 0x7e0000
	writesMore   = 1 // flag of a class with a method writeObject
)

// maxDepth limits the nesting of objects and the number of superclasses. An index has about ten levels.
const maxDepth = 50

// object is a Java object. Its values are int64 (the bits of any primitive), string, *object or nil.
type object struct {
	fields map[string]any
	more   []any // what writeObject has added: the elements of a list, or the keys and values of a map
}

// field returns the zero value if the object is nil or has no such field.
func field[T any](o *object, name string) (value T) {
	if o != nil {
		value, _ = o.fields[name].(T)
	}
	return value
}

// objects returns the elements of a collection that are not strings.
func (o *object) objects() (list []*object) {
	if o == nil {
		return nil
	}
	for _, value := range o.more {
		if element, ok := value.(*object); ok {
			list = append(list, element)
		}
	}
	return list
}

type class struct {
	flags  int64
	fields []classField
	super  *class
}

type classField struct {
	name  string
	bytes int // of a primitive; 0 for an object
}

// decoder reads objects, strings and enumerations. After its first error it reads zeros.
type decoder struct {
	rest    []byte
	handles []any
	depth   int
	err     error
}

func deserialise(stream []byte) (*object, error) {
	d := &decoder{rest: stream}
	if d.number(4) != streamHeader {
		return nil, errors.New("not a serialised Java object")
	}
	o, _ := d.value().(*object)
	return o, d.err
}

func (d *decoder) fail(err error) { d.err, d.rest = cmp.Or(d.err, err), nil }

func (d *decoder) take(n int) (data []byte) {
	if n > len(d.rest) {
		d.fail(io.ErrUnexpectedEOF)
		return nil
	}
	data, d.rest = d.rest[:n], d.rest[n:]
	return data
}

func (d *decoder) number(bytes int) (n int64) {
	for _, b := range d.take(bytes) {
		n = n<<8 | int64(b)
	}
	return n
}

func (d *decoder) text() string { return string(d.take(int(d.number(2)))) }

// remember gives a value the next handle.
func (d *decoder) remember(value any) any {
	d.handles = append(d.handles, value)
	return value
}

func (d *decoder) value() any {
	defer func() { d.depth-- }()
	if d.depth++; d.depth > maxDepth {
		d.fail(errors.New("objects are nested too deeply"))
	}
	switch tag := d.number(1); tag {
	case tagNull:
	case tagBlock:
		d.take(int(d.number(1)))
	case tagString:
		return d.remember(d.text())
	case tagClass:
		return d.class()
	case tagObject:
		c, _ := d.value().(*class)
		o := &object{fields: map[string]any{}}
		d.remember(o)
		d.fill(o, c, maxDepth)
		return o
	case tagEnum:
		d.value() // its class
		d.remember(nil)
		d.value() // its name
	case tagReference:
		if n := d.number(4) - firstHandle; n >= 0 && n < int64(len(d.handles)) {
			return d.handles[n]
		}
		d.fail(errors.New("reference to an unknown object"))
	default:
		d.fail(fmt.Errorf("unknown tag %#x", tag))
	}
	return nil
}

func (d *decoder) class() *class {
	c := &class{}
	d.text()  // name
	d.take(8) // serialVersionUID
	d.remember(c)
	c.flags = d.number(1)
	for n := d.number(2); n > 0 && d.err == nil; n-- {
		kind, f := d.number(1), classField{name: d.text()}
		switch kind {
		case 'B', 'Z':
			f.bytes = 1
		case 'C', 'S':
			f.bytes = 2
		case 'I', 'F':
			f.bytes = 4
		case 'J', 'D':
			f.bytes = 8
		default:
			d.value() // the name of its class
		}
		c.fields = append(c.fields, f)
	}
	d.untilEnd() // annotations
	c.super, _ = d.value().(*class)
	return c
}

// fill reads the fields of a class, after those of at most supers superclasses.
func (d *decoder) fill(o *object, c *class, supers int) {
	if c == nil {
		return
	}
	if supers == 0 {
		d.fail(errors.New("too many superclasses"))
		return
	}
	d.fill(o, c.super, supers-1)
	for _, f := range c.fields {
		switch {
		case d.err != nil:
			return
		case f.bytes > 0:
			o.fields[f.name] = d.number(f.bytes)
		default:
			o.fields[f.name] = d.value()
		}
	}
	if c.flags&writesMore != 0 {
		o.more = append(o.more, d.untilEnd()...)
	}
}

func (d *decoder) untilEnd() (values []any) {
	for len(d.rest) > 0 && d.rest[0] != tagEnd {
		values = append(values, d.value())
	}
	d.take(1)
	return values
}
