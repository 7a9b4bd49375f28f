// Package sqltext reads the text of SQL statements: where each one ends, what it does, and how it filters rows. It does
// not parse SQL completely, and never fails. It assumes that a statement it does not understand can do anything.
// Start with Split in label.go.
package sqltext
