package plan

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

// routeEventOf returns the breakpoint's event name for op, a call between the user's programs. The name includes the
// route, so that polls of other routes do not affect the occurrence number.
func routeEventOf(op *history.Operation) string {
	parts := strings.Split(history.PathPattern(op.Object), "/")
	for i, part := range parts {
		if op.Opaque { // a gRPC method path never contains IDs
			parts[i] = strings.Split(op.Object, "/")[i]
		} else if strings.ContainsAny(part, `{ *?[\`) {
			parts[i] = "*"
		}
	}
	return scenario.EventAt(op.To, op.Verb+" "+strings.Join(parts, "/"))
}

func kindOfPeerCall(op *history.Operation) PointKind {
	if op.Verb == http.MethodGet || op.Verb == http.MethodHead {
		return atRead
	}
	return atPeer
}
