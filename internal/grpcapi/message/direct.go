package message

import (
	"bytes"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

// direct is a frequent message, which is read without reflection. Whatever is unusual about a body,
// every error included, is left to encoding/json; a fuzz test holds the two to the same result.
type direct interface {
	// field returns the address of the field with that JSON name in lower case, nil if there is none.
	field(name []byte) any
}

func (s *Service) field(name []byte) any {
	switch string(name) {
	case "namespace":
		return &s.Namespace
	case "servicename":
		return &s.ServiceName
	case "groupname":
		return &s.GroupName
	}
	return nil
}

func (r *InstanceRequest) field(name []byte) any {
	switch string(name) {
	case "type":
		return &r.Type
	case "instance":
		return &r.Instance
	}
	return r.Service.field(name)
}

func (i *Instance) field(name []byte) any {
	switch string(name) {
	case "instanceid":
		return &i.InstanceID
	case "ip":
		return &i.IP
	case "port":
		return &i.Port
	case "weight":
		return &i.Weight
	case "healthy":
		return &i.Healthy
	case "enabled":
		return &i.Enabled
	case "clustername":
		return &i.ClusterName
	case "metadata":
		return &i.Metadata
	}
	return nil
}

func (r *ServiceQueryRequest) field(name []byte) any {
	switch string(name) {
	case "cluster":
		return &r.Cluster
	case "healthyonly":
		return &r.HealthyOnly
	}
	return r.Service.field(name)
}

func (r *SubscribeRequest) field(name []byte) any {
	switch string(name) {
	case "clusters":
		return &r.Clusters
	case "subscribe":
		return &r.Subscribe
	}
	return r.Service.field(name)
}

func (a *Ack) field(name []byte) any {
	switch string(name) {
	case "requestid":
		return &a.RequestID
	case "resultcode":
		return &a.ResultCode
	}
	return nil
}

// decodeDirect reports whether into is a frequent message and now holds body; otherwise it is
// unchanged. The types are listed because every request has the method of its Service.
func decodeDirect(body []byte, into any) bool {
	switch into := into.(type) {
	case *InstanceRequest:
		return into.Instance == nil && decodeOrRestore(body, into)
	case *ServiceQueryRequest:
		return decodeOrRestore(body, into)
	case *SubscribeRequest:
		return decodeOrRestore(body, into)
	case *Ack:
		return decodeOrRestore(body, into)
	}
	return false
}

func decodeOrRestore[T any, P interface {
	*T
	direct
}](body []byte, into P) bool {
	before := *into
	if len(body) <= maxText && utf8.Valid(body) && readFields(string(body), into) {
		return true
	}
	*into = before
	return false
}

// readFields reads an object that is all of text. Names match in any case, as in encoding/json.
func readFields(text string, into direct) bool {
	lower := make([]byte, 0, 32)
	rest, ok := jsonscan.ReadObject(text, func(name string, v jsonscan.Value) bool {
		lower = lower[:0]
		for _, c := range []byte(name) {
			if 'A' <= c && c <= 'Z' {
				c += 'a' - 'A'
			}
			lower = append(lower, c)
		}
		return !bytes.ContainsFunc(lower, func(r rune) bool { return r >= utf8.RuneSelf }) && readField(v, into.field(lower))
	})
	return ok && jsonscan.SkipSpace(rest) == ""
}

func readField(v jsonscan.Value, field any) (ok bool) {
	switch field := field.(type) {
	case nil:
		return true
	case *Text:
		*field, ok = readText(v)
	case *Flag:
		*field = Flag{Value: v.Raw == "true", Set: true}
		ok = field.Value || v.Raw == "false"
	case *Number:
		value, err := strconv.ParseFloat(v.Raw, 64)
		*field, ok = Number{Value: value, Set: true}, err == nil
	case **Instance:
		if *field == nil {
			*field = new(Instance)
		}
		ok = readFields(v.Raw, *field)
	case *map[string]Text:
		if *field == nil {
			*field = make(map[string]Text)
		}
		_, ok = jsonscan.ReadObject(v.Raw, func(key string, v jsonscan.Value) (ok bool) {
			(*field)[strings.Clone(key)], ok = readText(v)
			return ok
		})
	}
	return ok
}

// readText copies, so that a name that is kept does not keep the whole body.
func readText(v jsonscan.Value) (Text, bool) {
	text, ok := v.Scalar()
	return Text(strings.Clone(text)), ok || v.IsNull()
}
