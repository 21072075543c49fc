package yamldoc

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// maxErrors is how many faults one call of Decode reports.
const maxErrors = 20

// Requirer is a struct with fields that a document must give a value.
type Requirer interface{ RequiredFields() []string }

// Decode fills the struct that into points to, by its json tags in any case. Null leaves a field
// zero, and unknown fields are errors. Each error names the line, the field and the expected form.
func (v Value) Decode(into any) error {
	d := decoder{layouts: map[reflect.Type]layout{}}
	d.value(v, reflect.ValueOf(into).Elem(), "")
	return errors.Join(d.errs...)
}

type decoder struct {
	layouts map[reflect.Type]layout
	errs    []error
}

// layout lists the fields of a struct, those of embedded ones included.
type layout struct {
	names   []string
	indexes [][]int
}

func (l layout) find(key string) int {
	return slices.IndexFunc(l.names, func(name string) bool { return strings.EqualFold(name, key) })
}

func (d *decoder) layoutOf(t reflect.Type) layout {
	l, known := d.layouts[t]
	if !known {
		for _, f := range reflect.VisibleFields(t) {
			if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
				l.names, l.indexes = append(l.names, name), append(l.indexes, f.Index)
			}
		}
		d.layouts[t] = l
	}
	return l
}

func (d *decoder) note(err error) {
	if len(d.errs) < maxErrors {
		d.errs = append(d.errs, err)
	}
}

func (d *decoder) fail(line int, path, format string, args ...any) {
	if path != "" {
		path = strings.TrimPrefix(path, ".") + ": "
	}
	d.note(fmt.Errorf("line %d: %s%s", line, path, fmt.Sprintf(format, args...)))
}

func (d *decoder) value(v Value, into reflect.Value, path string) {
	switch kind := into.Kind(); {
	case v.Null() || len(d.errs) == maxErrors:
	case kind == reflect.Pointer:
		into.Set(reflect.New(into.Type().Elem()))
		d.value(v, into.Elem(), path)
	case kind == reflect.Slice:
		d.list(v, into, path)
	case kind == reflect.Map || kind == reflect.Struct && into.Type() != reflect.TypeFor[time.Time]():
		d.mapping(v, into, path)
	default:
		if err := scalar(v, into); err != nil {
			d.fail(v.Line(), path, "%v", err)
		}
	}
}

func (d *decoder) list(v Value, into reflect.Value, path string) {
	items, ok := v.Items()
	if !ok {
		d.fail(v.Line(), path, "must be a list, such as [a, b] or lines that begin with -")
		return
	}
	into.Set(reflect.MakeSlice(into.Type(), len(items), len(items)))
	for i, item := range items {
		d.value(item, into.Index(i), path+"["+strconv.Itoa(i)+"]")
	}
}

func (d *decoder) mapping(v Value, into reflect.Value, path string) {
	fields, err := v.Fields()
	switch {
	case v.kind != mapping:
		d.fail(v.Line(), path, "must be a mapping of the form key: value")
	case err != nil:
		d.note(err)
	case into.Kind() == reflect.Struct:
		d.structure(v.Line(), fields, into, path)
	default:
		into.Set(reflect.MakeMapWithSize(into.Type(), len(fields)))
		for _, f := range fields {
			element := reflect.New(into.Type().Elem()).Elem()
			d.value(f.Value, element, path+"."+f.Key)
			into.SetMapIndex(reflect.ValueOf(f.Key), element)
		}
	}
}

func (d *decoder) structure(line int, fields []Field, into reflect.Value, path string) {
	l := d.layoutOf(into.Type())
	given := make([]Value, len(l.names))
	for _, f := range fields {
		switch i := l.find(f.Key); {
		case i < 0:
			d.fail(f.Line, path, "unknown field %.80q: the fields are %s", f.Key, strings.Join(l.names, ", "))
		case given[i].line != 0:
			d.fail(f.Line, path, "%s is already set on line %d", l.names[i], given[i].Line())
		default:
			given[i] = f.Value
			d.value(f.Value, into.FieldByIndex(l.indexes[i]), path+"."+l.names[i])
		}
	}
	if r, ok := into.Addr().Interface().(Requirer); ok {
		for _, name := range r.RequiredFields() {
			if given[l.find(name)].Null() {
				d.fail(line, path, "%s is missing", name)
			}
		}
	}
}

// lossy matches the numbers that have two readings as text: the version 1.10, or 1.1.
var lossy = regexp.MustCompile(`^(0|[1-9]\d*)\.\d*0$`)

func scalar(v Value, into reflect.Value) error {
	text, err := v.Text()
	switch {
	case err != nil:
		return err
	case into.Kind() != reflect.String:
		err = convert(text, into)
	case v.plain && strings.HasSuffix(text, "0") && lossy.MatchString(text):
		err = errors.New("other YAML tools drop its last 0: put the value in quotes")
	default:
		into.SetString(text)
	}
	if err != nil && into.CanUint() {
		return fmt.Errorf("unexpected %s: must be a whole number from 0 to %d", describe(text), ^uint64(0)>>(64-into.Type().Bits()))
	} else if err != nil {
		return fmt.Errorf("unexpected %s: %w", describe(text), err)
	}
	return nil
}

func describe(text string) string {
	if _, err := input.Number(text); err == nil {
		return fmt.Sprintf("number %.80s", text)
	}
	return fmt.Sprintf("%.80q", text)
}

func convert(text string, into reflect.Value) (err error) {
	var value any
	switch {
	case into.Kind() == reflect.Bool:
		value, err = input.Bool(text)
	case into.CanFloat():
		value, err = input.Number(text)
	case into.CanInt():
		if text, err = input.Integer(text); err == nil {
			value, err = strconv.ParseInt(text, 10, into.Type().Bits())
		}
	case into.CanUint():
		if text, err = input.Integer(text); err == nil {
			value, err = strconv.ParseUint(text, 10, into.Type().Bits())
		}
	default:
		value, err = input.Time(text)
	}
	if err == nil {
		into.Set(reflect.ValueOf(value).Convert(into.Type()))
	}
	return err
}
