package oracle

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// UnusedRoles returns the names of the roles that match nothing in any of the runs.
func UnusedRoles(roles compare.Roles, runs ...history.History) []string {
	names := map[string]bool{}
	for _, h := range runs {
		for _, op := range h.Where(func(op *history.Operation) bool { return op.Sending > 0 }).Operations {
			names[history.WithoutIDs(op.Object)] = true
		}
		for _, op := range h.Where(func(op *history.Operation) bool { return op.Call != nil }).Operations {
			names[op.To+".*"+InventedAspect] = true // reads produce no entity, and may be unnamed in system.yaml
		}
		for _, f := range entity.AllIn(h) {
			for _, field := range append(f.Fields(), compare.Whole) {
				for _, name := range f.Names(field) {
					names[name], names[f.Place+"."+name] = true, true
				}
			}
		}
	}
	known := keysOf(names)
	return items.Filter(keysOf(roles), func(pattern string) bool {
		if compare.IsClass(pattern) { // an answer stays valid after a fix removes the difference
			return false
		}
		stem := pattern[:max(0, strings.LastIndex(pattern, ":"))]
		return !slices.ContainsFunc(known, func(name string) bool {
			isFieldOfRoute := strings.HasPrefix(name, "/") && strings.HasPrefix(pattern, name+".")
			isRead := strings.HasSuffix(name, InventedAspect) && entity.Matches(name, pattern)
			return entity.Matches(pattern, name) || entity.Matches(stem, name) || isFieldOfRoute || isRead
		})
	})
}
