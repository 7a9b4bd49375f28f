package fakes

// Counts counts the whole journal.
func (s *Service) Counts() Counts { return countsOf(s.Journal()) }
