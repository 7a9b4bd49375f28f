package fakes

import (
	"encoding/json"
	"net/http"
)

// writeLog answers with the journal so far, for programs that read it: {"service": NAME, "records": [{COLUMN: VALUE,
// …}, …]}. The columns are those of JournalColumns. The records are in the order of arrival.
func (s *Service) writeLog(w http.ResponseWriter) {
	table := s.Table("")
	records := make([]map[string]any, len(table.Rows))
	for i, row := range table.Rows {
		records[i] = make(map[string]any, len(row))
		for j, column := range table.Columns {
			records[i][column] = row[j]
		}
	}
	content, err := json.Marshal(map[string]any{"service": s.name, "records": records})
	if err != nil {
		panic(err) // texts, numbers and booleans always encode
	}
	header := w.Header()
	header["Date"] = nil
	header.Set("Content-Type", "application/json")
	_, _ = w.Write(content) // an error means that the reader is gone
}
