package plan

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
)

// This file lets users refer to a point by any spelling of its tables. Each point is named once in each spelling, as a mere
// replacement of words would not do: files have "update public.emails of emails.status → SENT" for "update emails.status → SENT".

// spelling is one way to write the tables in the names of a point.
type spelling int

const (
	byName    spelling = iota // as lostreply prints it: see history.TableNames
	asWritten                 // as the program has written it, or as the server has logged it
	qualified                 // always with the schema
)

var spellings = []spelling{byName, asWritten, qualified}

// spell returns a table that p uses in a spelling.
func (pl *Plan) spell(p Point, table string, way spelling) string {
	switch way {
	case byName:
		return pl.tables.Name(p.To, pl.writtenTable(p, table))
	case qualified:
		return pl.tables.Qualified(p.To, pl.writtenTable(p, table))
	}
	return table
}

// writtenTable adds the schema that a write leaves to its search path, such as that of a tenant. Only its commit shows which
// of several tables it has changed.
func (pl *Plan) writtenTable(p Point, table string) string {
	commit := pl.commits[p.ID]
	isWritten := slices.Contains(p.Writes, table) && !p.Reply.Idle
	if commit == nil || !isWritten || slices.Contains(commit.tables, table) {
		return table
	}
	namesakes := items.Filter(commit.tables, func(changed string) bool {
		return pl.tables.Has(p.To, changed) && history.WithoutSchema(changed) == table
	})
	if len(namesakes) == 1 {
		return namesakes[0]
	}
	return table
}

// namePoints sets the Place of each point, in all spellings.
func (pl *Plan) namePoints() {
	places := make([][]Place, len(pl.points))
	for _, way := range spellings {
		points := slices.Clone(pl.points)
		for i, p := range points {
			points[i].Place = pl.placeIn(p, way)
		}
		pl.labelPlaces(points)
		qualifyPlaces(points)
		for i, p := range points {
			places[i] = append(places[i], p.Place)
		}
	}
	for i := range pl.points {
		pl.points[i].Place = spelledAs(places[i])
	}
}

// placeOf returns the names of p without a label, which depends on the other points.
func (pl *Plan) placeOf(p Point) Place {
	var places []Place
	for _, way := range spellings {
		places = append(places, pl.placeIn(p, way))
	}
	return spelledAs(places)
}

// PlaceOfTable returns a Place that has only the data of one effect. object is its table, or the pattern of its key.
func (pl *Plan) PlaceOfTable(store, object string) Place {
	return spelledAs([]Place{
		byName:    {Data: []string{pl.tables.Name(store, object)}},
		asWritten: {Data: []string{object}},
		qualified: {Data: []string{pl.tables.Qualified(store, object)}},
	})
}

// spelledAs joins the places of a point, which are indexed by their spelling.
func spelledAs(places []Place) Place {
	place := places[byName]
	place.spelled = places
	return place
}

func (p Place) in(way spelling) Place {
	if p.spelled == nil {
		return p
	}
	return p.spelled[way]
}

// mayMean reports whether a user's word may refer to a qualified name. The default schema counts only if the word has it, or
// `not_at: "pub*"` would leave out every table.
func mayMean(word, name string) bool {
	return strings.Contains(word, history.DefaultSchema) || !strings.Contains(name, history.DefaultSchema+".")
}

// NamesFor returns the Names in all spellings with which a user's word is compared.
func (p Place) NamesFor(word string) []string {
	withSchema := items.Filter(p.in(qualified).Names, func(name string) bool { return mayMean(word, name) })
	return slices.Concat(p.Names, p.in(asWritten).Names, withSchema)
}

// SpellingsOf is like NamesFor, for one element of Data.
func (p Place) SpellingsOf(data, word string) []string {
	all := []string{data}
	written := p.in(asWritten).Data
	withSchema := p.in(qualified).Data[slices.Index(p.Data, data)]
	if mayMean(word, withSchema) || slices.Contains(written, withSchema) {
		all = append(all, withSchema)
	}
	if bare := history.WithoutSchema(data); slices.Contains(written, bare) && !slices.Contains(p.Data, bare) {
		all = append(all, bare) // see writtenTable
	}
	return all
}

// AllData returns the Data in all spellings.
func (p Place) AllData() []string {
	return slices.Concat(p.Data, p.in(asWritten).Data, p.in(qualified).Data)
}

// OtherNames returns the further names by which a file may refer to the fault. Each index stands for one way to spell all
// faults of a plan, so some may equal Name. An entry that was migrated from an older file lacks the service of its call.
func (p Planned) OtherNames() []known.Fault {
	return []known.Fault{
		p.nameIn(asWritten, true), p.nameIn(qualified, true), p.nameIn(byName, false), p.nameIn(asWritten, false),
	}
}

// FaultNamesFor is like Place.NamesFor, for the fault's Name.
func (p Planned) FaultNamesFor(word string) []string {
	names := []string{p.Name().String(), p.nameIn(asWritten, true).String()}
	if name := p.nameIn(qualified, true).String(); mayMean(word, name) {
		names = append(names, name)
	}
	return names
}
