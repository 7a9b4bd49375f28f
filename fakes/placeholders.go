package fakes

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"lostreply/harness/scenario"
)

// placeholders has the values for each ${NAME} in an answer.
type placeholders struct {
	texts  map[string]string // must be escaped inside JSON
	json   map[string]string // are valid JSON
	fields map[string]any    // of the call, as ${call.NAME}
}

// placeholdersFor returns the values for the reply to a call.
func (s *Service) placeholdersFor(call call, accepted acceptance) placeholders {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	ids := append([]string{}, s.idsByRef[call.Ref]...)
	return placeholders{
		texts: map[string]string{"id": accepted.id, "ref": call.Ref},
		json: map[string]string{
			"replayed": strconv.FormatBool(accepted.replayed), "count": strconv.Itoa(len(ids)), "ids": string(mustMarshal(ids)),
		},
		fields: call.Fields,
	}
}

var placeholder = regexp.MustCompile(`\$\{([^}]*)\}`)

// fill replaces each ${NAME} that has a value. It does so in one pass, so that a value such as "${id}" stays as it is.
func (p placeholders) fill(template string, insideJSON bool) string {
	return placeholder.ReplaceAllStringFunc(template, func(match string) string {
		name := match[2 : len(match)-1]
		if value, ok := p.json[name]; ok {
			return value
		}
		value, ok := p.texts[name]
		if fieldName, isField := strings.CutPrefix(name, scenario.FieldPrefix); isField {
			value, ok = "", true
			if fieldValue := field(p.fields, fieldName); fieldValue != nil {
				value = fmt.Sprint(fieldValue)
			}
		}
		switch {
		case !ok:
			return match
		case insideJSON:
			quoted := mustMarshal(value)
			return string(quoted[1 : len(quoted)-1])
		default:
			return value
		}
	})
}

// fillAll replaces each ${NAME} in all texts of a body.
func (p placeholders) fillAll(body any) any {
	switch data := body.(type) {
	case string:
		return p.fill(data, false)
	case []any:
		list := make([]any, len(data))
		for i, item := range data {
			list[i] = p.fillAll(item)
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(data))
		for name, value := range data {
			object[name] = p.fillAll(value)
		}
		return object
	default:
		return data
	}
}
