package redis

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
)

// Query runs a command for a check, and returns its result as rows. A hash has one row, with a column for each field.
// Any other result has a row for each value, and a column with the command's name, such as get. If each value has two
// parts, such as the member and score of ZRANGE … WITHSCORES, the columns are zrange and zrange2. If there is no value,
// there is no row.
//
// Query refuses commands that may change something, as the next check must find the same data. It also refuses those
// that read no data, such as PING: a check of their reply would prove nothing.
func (s *Server) Query(ctx context.Context, command ...string) (check.Table, error) {
	if commandKinds[strings.ToLower(command[0])] != reads {
		return check.Table{}, fmt.Errorf("%s is not a read-only command that returns data", command[0])
	}
	value, err := s.Do(ctx, command...)
	if err != nil {
		return check.Table{}, err
	}
	table := tableOf(strings.ToLower(command[0]), value)
	if known := columnsOf(command); len(table.Rows) == 0 && known != nil {
		table.Columns = known
	}
	return table, nil
}

// flatReplies lists the commands whose reply is a value, or a list of values.
var flatReplies = strings.Fields(`dbsize exists get getrange hexists hget hkeys hlen hmget hvals keys lindex llen lrange mget
	pfcount pttl scard sdiff sinter sismember smembers strlen sunion ttl type xlen zcard zcount zrange zrangebyscore zrevrange
	zscore`)

// columnsOf returns the columns that tableOf gives the reply to a command, or nil if they depend on the data.
func columnsOf(command []string) []string {
	name := strings.ToLower(command[0])
	hasScores := slices.ContainsFunc(command, func(word string) bool { return strings.EqualFold(word, "withscores") })
	switch {
	case hasScores || name == "xrange" || name == "xrevrange":
		return []string{name, name + "2"}
	case slices.Contains(flatReplies, name):
		return []string{name}
	}
	return nil
}

func tableOf(command string, value any) check.Table {
	table := check.Table{Columns: []string{command}}
	switch v := value.(type) {
	case nil:
	case map[any]any:
		table.Columns = nil
		row := []any{}
		for field := range v {
			table.Columns = append(table.Columns, field.(string)) // a field's name is always a string
		}
		slices.Sort(table.Columns)
		for _, field := range table.Columns {
			row = append(row, v[field])
		}
		if len(row) > 0 {
			table.Rows = [][]any{row}
		}
	case []any:
		for _, item := range v {
			row, ok := item.([]any)
			if !ok {
				row = []any{item}
			}
			for len(table.Columns) < len(row) {
				table.Columns = append(table.Columns, command+strconv.Itoa(len(table.Columns)+1))
			}
			table.Rows = append(table.Rows, row)
		}
	default:
		table.Rows = [][]any{{v}}
	}
	return table
}
