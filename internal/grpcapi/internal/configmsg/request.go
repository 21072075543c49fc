// Package configmsg is the JSON of the gRPC messages about configurations. It holds values only.
//
// Requests are read as leniently as those of package message, but without reflection, and no error
// quotes the body, since content may be secret. The strings of a request share memory with its body.
package configmsg

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Types of messages: the simple names of Nacos' classes.
const (
	TypeQuery       = "ConfigQueryRequest"
	TypePublish     = "ConfigPublishRequest"
	TypeRemove      = "ConfigRemoveRequest"
	TypeListen      = "ConfigBatchListenRequest"
	TypeNotify      = "ConfigChangeNotifyRequest"
	TypeFuzzyWatch  = "ConfigFuzzyWatchRequest"
	TypeFuzzySync   = "ConfigFuzzyWatchSyncRequest"
	TypeFuzzyChange = "ConfigFuzzyWatchChangeNotifyRequest"
)

const (
	// MaxElements bounds a list in a request. SDKs send at most 3,000 keys on one connection.
	MaxElements = 10_000
	// maxAdditions bounds the entries of additionMap.
	maxAdditions = 64
)

// Request has the fields of all requests. Each type uses some of them.
type Request struct {
	configservice.Name
	Tag string

	Content, CasMD5 string
	// Additions is additionMap without its null values.
	Additions map[string]string

	// Stop is `listen: false`.
	Stop    bool
	Watches []configservice.Watch

	Pattern, WatchType string
	Received           []string
	Initializing       bool
}

var errForm = errors.New("has the wrong JSON type")

// Decode reads a request. Bytes that are not UTF-8 and unpaired surrogates become U+FFFD. The error
// is a registry.ErrInvalid.
func Decode(body []byte) (r Request, err error) {
	if len(body) == 0 {
		return r, nil
	}
	var field string
	rest, ok := jsonscan.ReadObject(strings.ToValidUTF8(bodyText(body), "\uFFFD"), func(name string, v jsonscan.Value) bool {
		if !v.IsNull() {
			field, err = name, r.read(name, v)
		}
		return err == nil
	})
	switch {
	case err != nil:
		return Request{}, registry.ErrInvalid.Because(fmt.Sprintf("request body: %s %v", field, err))
	case !ok || jsonscan.SkipSpace(rest) != "":
		if bad := configsyntax.InvalidJSON(bodyText(body)); bad != nil {
			return Request{}, registry.ErrInvalid.Because("request body: " + bad.Error())
		}
		return Request{}, registry.ErrInvalid.Because("request body: not a JSON object")
	}
	return r, nil
}

func (r *Request) read(name string, v jsonscan.Value) error {
	switch name {
	case "tag":
		return text(v, &r.Tag)
	case "content":
		return text(v, &r.Content)
	case "casMd5":
		return text(v, &r.CasMD5)
	case "additionMap":
		return r.readAdditions(v)
	case "listen":
		listen, err := flag(v)
		r.Stop = !listen
		return err
	case "configListenContexts":
		return list(v, &r.Watches, watch)
	case "groupKeyPattern":
		return text(v, &r.Pattern)
	case "watchType":
		return text(v, &r.WatchType)
	case "receivedGroupKeys":
		return list(v, &r.Received, text)
	case "initializing", "isInitializing":
		var err error
		r.Initializing, err = flag(v)
		return err
	}
	return namePart(name, v, &r.Name)
}

func (r *Request) readAdditions(v jsonscan.Value) error {
	r.Additions = make(map[string]string)
	return object(v, func(name string, v jsonscan.Value) error {
		var value string
		err := text(v, &value)
		if r.Additions[name] = value; len(r.Additions) > maxAdditions {
			return fmt.Errorf("has more than %d entries", maxAdditions)
		}
		return err
	})
}

func watch(v jsonscan.Value, w *configservice.Watch) error {
	return object(v, func(name string, v jsonscan.Value) error {
		if name == "md5" {
			return text(v, &w.MD5)
		}
		return namePart(name, v, &w.Name)
	})
}

// namePart reads a field of a name, and ignores any other.
func namePart(name string, v jsonscan.Value, n *configservice.Name) error {
	switch name {
	case "tenant":
		return text(v, &n.Tenant)
	case "group":
		return text(v, &n.Group)
	case "dataId":
		return text(v, &n.DataID)
	}
	return nil
}

// object calls read for each member that is not null.
func object(v jsonscan.Value, read func(name string, v jsonscan.Value) error) (err error) {
	_, ok := jsonscan.ReadObject(v.Raw, func(name string, v jsonscan.Value) bool {
		if !v.IsNull() {
			err = read(name, v)
		}
		return err == nil
	})
	if !ok && err == nil {
		return errForm
	}
	return err
}

func list[T any](v jsonscan.Value, into *[]T, read func(jsonscan.Value, *T) error) (err error) {
	*into = nil
	_, ok := jsonscan.ReadArray(v.Raw, func(v jsonscan.Value) bool {
		var element T
		if err = read(v, &element); len(*into) == MaxElements {
			err = fmt.Errorf("has more than %d elements", MaxElements)
		}
		*into = append(*into, element)
		return err == nil
	})
	if !ok && err == nil {
		return errForm
	}
	return err
}

// text takes a number or boolean as it is written.
func text(v jsonscan.Value, into *string) error {
	var ok bool
	if *into, ok = v.Scalar(); !ok {
		return errForm
	}
	return nil
}

func flag(v jsonscan.Value) (bool, error) {
	word, _ := v.Scalar()
	value, err := strconv.ParseBool(strings.ToLower(word))
	if err != nil {
		return false, errForm
	}
	return value, nil
}
