package history

// TableRows is how many rows of a result a Table has at most.
const TableRows = 3

// Table is the beginning of what a read has returned. The value of a key is one cell in a column without a name.
type Table struct {
	Columns []string
	// Rows has a text for each column. That of SQL's NULL is "null".
	Rows [][]string
}

// Tabular is a Message.Raw whose reply has rows. History.Final turns it into Message.Table.
type Tabular interface {
	// Table returns the first result that has rows, or nil.
	Table() *Table
}

// table returns the rows of a reply with hide applied to each text, or nil if it has none or they were evicted.
func (m *Message) table(hide func(string) string) *Table {
	table := m.Table
	if raw, isTabular := m.raw().(Tabular); isTabular {
		table = raw.Table()
	}
	if table == nil {
		return nil
	}
	hideAll := func(texts []string) []string { return mapped(texts, hide) }
	return &Table{Columns: hideAll(table.Columns), Rows: mapped(table.Rows, hideAll)}
}
