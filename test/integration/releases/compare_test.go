package releases

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// exception names fields that may differ from the recorded ones.
type exception struct {
	// route is a part of the targets that it applies to.
	route string
	// fields are paths such as items.age, which leave out the positions in lists.
	fields []string
}

// differences has a line for each value of the recorded answer that today's lacks or has changed. Today's may have more
// fields, but not more items in a list.
func differences(recorded, today answer, exceptions []exception) []string {
	if today.status != recorded.status {
		return []string{fmt.Sprintf("the status is %d, and was %d", today.status, recorded.status)}
	}
	if recorded.body == "" {
		return nil
	}
	was, err := decode(recorded.body)
	if err != nil {
		return []string{"the recorded body: " + err.Error()}
	}
	is, err := decode(today.body)
	if err != nil {
		return []string{"the body: " + err.Error()}
	}
	var c comparison
	for _, e := range exceptions {
		if strings.Contains(recorded.target, e.route) {
			c.excepted = append(c.excepted, e.fields...)
		}
	}
	c.compare("", was, is)
	return c.found
}

// decode keeps numbers as text, since a float would hide a difference between large ones.
func decode(body string) (value any, err error) {
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber()
	err = decoder.Decode(&value)
	return value, err
}

type comparison struct {
	excepted []string
	found    []string
}

func (c *comparison) compare(path string, was, is any) {
	if slices.Contains(c.excepted, path) {
		return
	}
	switch was := was.(type) {
	case map[string]any:
		c.compareObject(path, was, is)
	case []any:
		c.compareList(path, was, is)
	default:
		if was != is {
			c.report(path, was, is)
		}
	}
}

func (c *comparison) compareObject(path string, was map[string]any, is any) {
	object, isObject := is.(map[string]any)
	// The keys of metadata are data, so a further one is no new field.
	gainedData := strings.HasSuffix(path, "metadata") && len(object) > len(was)
	if !isObject || gainedData {
		c.report(path, was, is)
		return
	}
	for _, field := range slices.Sorted(maps.Keys(was)) {
		c.compare(strings.TrimPrefix(path+"."+field, "."), was[field], object[field])
	}
}

func (c *comparison) compareList(path string, was []any, is any) {
	list, isList := is.([]any)
	if !isList || len(list) != len(was) {
		c.report(path, was, is)
		return
	}
	for i := range was {
		c.compare(path, was[i], list[i])
	}
}

func (c *comparison) report(path string, was, is any) {
	c.found = append(c.found, fmt.Sprintf("%s is %v, and was %v", path, is, was))
}

func TestDifferences_AllowOnlyNewFieldsAndExceptions(t *testing.T) {
	const body = `{"items":[{"id":9007199254740993,"age":1,"metadata":{}}],"on":false}`
	recorded := answer{target: "/things?all", status: 200, body: body}
	exceptions := []exception{
		{"/things", []string{"items.age"}},
		{"/others", []string{"on"}},
	}
	for _, test := range []struct {
		name, old, new string
		want           int
	}{
		{"a new field", `"on"`, `"more":1,"on"`, 0},
		{"an excepted field", `"age":1`, `"age":2`, 0},
		{"a field that another route excepts", `false`, `true`, 1},
		{"a missing field", `,"on":false`, ``, 1},
		{"a large number", `993`, `992`, 1},
		{"a further item", `}]`, `},{}]`, 1},
		{"a further key of metadata", `{}`, `{"a":"b"}`, 1},
		{"another type", `false`, `{}`, 1},
	} {
		today := recorded
		today.body = strings.Replace(body, test.old, test.new, 1)
		found := differences(recorded, today, exceptions)
		if len(found) != test.want {
			t.Errorf("%s: %q, want %d differences", test.name, found, test.want)
		}
	}
	if differences(answer{status: 403}, answer{status: 200}, nil) == nil {
		t.Error("another status is no difference")
	}
}
