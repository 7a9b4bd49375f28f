package project

import (
	"cmp"
	_ "embed" // known.yaml
	"maps"
	"slices"
	"sync"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
)

//go:embed known.yaml
var knownFile []byte

var libraryRoles = sync.OnceValue(func() compare.Roles {
	var data struct{ Roles compare.Roles }
	if err := plainyaml.Unmarshal(knownFile, &data); err != nil {
		panic(err) // the file is embedded, so this is a programming error
	}
	return data.Roles
})

// KnownRoles returns the predefined roles of job queue libraries and of all built-in services. Don't modify them.
var KnownRoles = sync.OnceValue(func() compare.Roles {
	roles := maps.Clone(libraryRoles())
	for _, name := range scenario.BuiltInNames() {
		maps.Copy(roles, rolesOf(name, scenario.BuiltIn(name)))
	}
	return roles
})

// rolesOf returns the roles that a service declares, and those that follow from what its calls do.
func rolesOf(name string, service scenario.Service) compare.Roles {
	roles := compare.Roles{}
	for _, call := range service.Calls.Entries {
		switch full := scenario.CallName(name, call.Name); call.Value.Does {
		case scenario.DoesOffer, scenario.DoesApprove: // no money moves, and unused ones expire
			roles[full] = compare.AtLeastOnce
		case scenario.DoesCatalog: // one product may serve all buyers
			roles[full+":batch"] = compare.Ignore
		}
	}
	for _, role := range service.Roles.Entries {
		roles[scenario.CallName(name, role.Name)] = compare.Role(role.Value.Value)
	}
	return roles
}

// Knowledge returns the oracle's prior knowledge about the system: declared and predefined roles, which calls move
// money, and which support idempotency keys.
func (s *System) Knowledge() compare.Knowledge { return s.knowledgeOf(s.Loaded()) }

func (s *System) knowledgeOf(system *scenario.System) compare.Knowledge {
	k := compare.Knowledge{
		Declared: compare.Roles{},
		BuiltIn:  maps.Clone(libraryRoles()),
		Undoes:   map[string][]string{},
		KeyNames: map[string]string{},
	}
	for _, each := range system.Roles.Entries {
		k.Declared[each.Name] = compare.Role(each.Value.Value)
	}
	for _, service := range system.Services.Entries {
		maps.Copy(k.BuiltIn, rolesOf(service.Name, service.Value))
		for _, call := range service.Value.Calls.Entries {
			name := scenario.CallName(service.Name, call.Name)
			s.addPurpose(&k, name, call.Value, service.Value)
			s.addKeyContract(&k, name, call.Value, service.Value)
		}
	}
	for _, each := range system.Stores() {
		if each.Kind.Broker && !s.ExactlyOnce {
			k.Keyless = append(k.Keyless, each.Name)
		}
	}
	return k
}

func (s *System) addPurpose(k *compare.Knowledge, name string, call scenario.Call, service scenario.Service) {
	switch call.Does {
	case scenario.DoesAuthorize:
		k.Charging, k.Reserving = append(k.Charging, name), append(k.Reserving, name)
	case scenario.DoesCharge:
		k.Charging = append(k.Charging, name)
	case scenario.DoesCatalog:
		k.Listing = append(k.Listing, name)
	case scenario.DoesRefund, scenario.DoesCancel:
		k.Undoing, k.Undoes[name] = append(k.Undoing, name), []string{}
		for _, other := range service.Calls.Entries {
			if undoes(call, other.Name, other.Value.Does) {
				k.Undoes[name] = append(k.Undoes[name], scenario.CallName(plan.ServiceOf(name), other.Name))
			}
		}
	case "":
		_, paths := call.Method()
		if !call.IsBuiltIn && !s.ExactlyOnce && slices.ContainsFunc(paths, classify.MayRead) {
			k.MayRead = append(k.MayRead, name)
		}
	}
}

// undoes reports whether a refund or a cancellation can undo the named call of its service.
func undoes(undo scenario.Call, name string, does scenario.Purpose) bool {
	if len(undo.Undoes) == 0 && undo.Does == scenario.DoesCancel {
		return does == scenario.DoesAuthorize || does == scenario.DoesOffer
	}
	return slices.Contains(undo.Undoes.Values(), name)
}

// usualKeyHeader is the header of draft-ietf-httpapi-idempotency-key-header.
const usualKeyHeader = "Idempotency-Key"

// addKeyContract records whether a call supports idempotency keys, or that this is unknown.
func (s *System) addKeyContract(k *compare.Knowledge, name string, call scenario.Call, service scenario.Service) {
	hasContract := call.Key != nil && call.Key.Header != scenario.AnyKey
	if hasContract && call.Key.Header != usualKeyHeader {
		k.KeyNames[name] = cmp.Or(call.Key.Field, call.Key.Header)
	}
	isGuessed := !hasContract || service.OpenAPI.Value != "" && !service.IsDescribed
	if isGuessed && call.Key != nil && service.OpenAPI.Value == "" {
		k.UnknownKeys = append(k.UnknownKeys, name)
	}
	switch {
	case s.ExactlyOnce, call.Does.IsPayment(): // without keys, a program must look a payment up before it retries
	case call.Key == nil && (call.Does == scenario.DoesSend || plan.IsBuiltIn(plan.ServiceOf(name))):
		k.Keyless = append(k.Keyless, name)
	case isGuessed:
		k.MayBeKeyless = append(k.MayBeKeyless, name)
	}
}
