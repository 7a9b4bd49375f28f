package planner

import (
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// originOf returns the outermost call between the user's programs that led to op, or op itself if there is none. If web
// calls billing, which then runs the query op, it returns web's call.
func originOf(op *history.Operation, points []*Point) *history.Operation {
	for _, p := range slices.Backward(points) {
		if p.Kind == history.PeerCall && history.IsServing(op, p.Operation) {
			return originOf(p.Operation, points)
		}
	}
	return op
}

// routeEventOf returns the breakpoint's event name for op, a call between the user's programs, and the matching calls
// up to op. The name includes the route, so that polls of other routes do not affect the occurrence number.
func routeEventOf(h history.History, op *history.Operation) (name string, counted []*history.Operation) {
	parts := strings.Split(history.PathPattern(op.Object), "/")
	for i, part := range parts {
		if op.Opaque { // a gRPC method path never contains IDs
			parts[i] = strings.Split(op.Object, "/")[i]
		} else if strings.ContainsAny(part, `{ *?[\`) {
			parts[i] = "*"
		}
	}
	name = scenario.EventAt(op.To, op.Verb+" "+strings.Join(parts, "/"))
	for _, other := range h.Of(op.WorkerID).Operations {
		isCallUpToIt := other.Kind == history.PeerCall && other.ID <= op.ID
		if isCallUpToIt && len(scenario.RouteEvents([]string{name}, other.To, other.Command)) > 0 {
			counted = append(counted, other)
		}
	}
	return name, counted
}

func kindOfPeerCall(op *history.Operation) PointKind {
	if op.Verb == http.MethodGet || op.Verb == http.MethodHead {
		return AtRead
	}
	return AtPeer
}
