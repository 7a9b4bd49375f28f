// Package sqltext reads the text of SQL statements: where each one ends, what it does, and by what it finds rows. It
// does not parse SQL completely, and never fails. What it does not understand counts as a statement that can do
// anything.
package sqltext
