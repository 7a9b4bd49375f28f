package project

import (
	"fmt"
	"slices"

	"lostreply/harness/scenario"
)

// describeSidecars adds a program for each --sidecar. Call it after the other programs have taken their names.
func (s *System) describeSidecars(workDir string) error {
	if s.Given == nil {
		return nil
	}
	for _, each := range s.Given.Sidecars.Entries {
		place, err := scenario.ParsePlace(each.Name)
		if err != nil {
			return NeedsInputf("--sidecar: %v", err)
		}
		isAddress := place.Host != "" && place.Database == ""
		lacksPort := place.IsLocal() && place.Port == 0
		if !isAddress || lacksPort || each.Value == "" {
			return NeedsInputf("--sidecar '%s=%s': expected an address and a command, such as "+
				"'localhost:9000=node api.js'", each.Name, each.Value)
		}
		taken := slices.Concat(s.described.Programs.Names(), s.described.Databases.Names(), scenario.BuiltInNames())
		name := ProgramName(each.Value)
		for number := 2; slices.Contains(taken, name); number++ {
			name = fmt.Sprint(ProgramName(each.Value), "_", number)
		}
		program := programIn(workDir, each.Value)
		program.Sidecar, program.Host = true, scenario.Places{place}
		s.described.Programs.Set(name, program)
	}
	return nil
}
