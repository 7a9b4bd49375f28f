// Package history is the record of a run: one plain value that can be saved as JSON, and judged without a server.
package history
