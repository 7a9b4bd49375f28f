package scenario

import (
	"lostreply/harness/scenario/yaml"
)

// Service describes everything that the fake of a service does.
type Service struct {
	At    yaml.Position  `key:"-"`
	Host  Places         `key:"host" doc:"Where programs call it."`
	Key   *Key           `key:"key" doc:"The idempotency key of all calls except GETs."`
	Calls yaml.Map[Call] `key:"calls" keys:"names" doc:"The calls that it accepts. The first match wins."`
	Proto Proto          `key:"proto" doc:"The .proto file of a gRPC service."`
	Log   string         `key:"log" doc:"URL path at which a program can GET the journal, as JSON."`
}

// Call is one endpoint of a service: which requests it is for, and what it answers. A call without a path changes the
// call of the same name in a ready-made service.
type Call struct {
	At      yaml.Position        `key:"-"`
	Get     Strings              `key:"get" most:"method" doc:"Path of a GET, or several. {NAME} matches one path segment, and * the rest."`
	Post    Strings              `key:"post" most:"method" doc:"The same, for a POST."`
	Put     Strings              `key:"put" most:"method" doc:"The same, for a PUT."`
	Patch   Strings              `key:"patch" most:"method" doc:"The same, for a PATCH."`
	Delete  Strings              `key:"delete" most:"method" doc:"The same, for a DELETE."`
	With    yaml.Map[yaml.Value] `key:"with" doc:"Fields that the request must match, such as {confirm: true}. a.b is a nested field."`
	Headers Strings              `key:"headers" doc:"Required headers. A call without them gets a 400, and the scenario fails."`
	Key     *Key                 `key:"key" doc:"The header with the idempotency key. A repeated key gets the first reply again."`
	Ref     string               `key:"ref" doc:"The field or header that says what a call is about, such as order_id. Default: id."`
	ID      string               `key:"id" doc:"Prefix of the ids in its replies, such as pi_. Default: SERVICE-msg-."`
	Answer  *Answer              `key:"answer" doc:"Its usual answer. Default: the call's fields and an id, as JSON."`
	Says    Strings              `key:"says" doc:"Its verb in reports, present and past: [charges, charged]."`
}

// Key says which header carries the idempotency key, and how a repeated key is treated. A file gives the header's
// name, or a mapping.
type Key struct {
	At      yaml.Position `key:"-"`
	Header  string        `key:"header,required" doc:"Name of the header."`
	Replays *bool         `key:"replays" doc:"Whether a repeated key gets the first reply again. Default: true."`
	Reused  int           `key:"reused" min:"200" max:"499" doc:"Status for a call with a known key but a different request. With 2xx, the call is a replay. Default: 422."`
}

// Answer tells a fake how to reply, or not to reply. Its headers and its body can use these placeholders:
//
//	${id}         the id of what the call did
//	${replayed}   true if the call's key was known, else false
//	${ref}        the ref
//	${count}      how many calls were accepted with this ref
//	${ids}        a JSON list of their ids
//	${call.NAME}  a field of the call
type Answer struct {
	At yaml.Position `key:"-"`
	// NoReply is Hang or Reset. It is empty if the fake replies.
	NoReply  string           `key:"-"`
	Status   Status           `key:"status" doc:"HTTP status, or gRPC status such as UNAVAILABLE. Default: 200."`
	Headers  yaml.Map[string] `key:"headers" doc:"Headers, such as Retry-After."`
	Body     yaml.Value       `key:"body" doc:"A string is the whole body. A mapping changes fields of the default answer."`
	Truncate *int             `key:"truncate" most:"cut" min:"0" doc:"Close the connection after this many bytes of the body."`
	Stall    *int             `key:"stall" most:"cut" min:"0" doc:"Hang after this many bytes of the body."`
}

// ScriptEntry is one entry of a call's script: which requests it matches, and what happens to them. The first entry
// that matches applies. If none does, the request is accepted and gets the usual answer.
type ScriptEntry struct {
	At      yaml.Position `key:"-"`
	Request int           `key:"request" min:"1" doc:"Only the nth matching call, from 1. Default: all."`
	Key     string        `key:"key" doc:"Only calls with this idempotency key."`
	Ref     string        `key:"ref" doc:"Only calls with this ref."`
	Accept  *bool         `key:"accept" doc:"Whether the service carries out the call. You must set it if the status is not 2xx. Otherwise the default is true."`
	Answer  *Answer       `key:"answer" doc:"What the caller gets. Default: the call's usual answer."`
}
