package cli

import (
	"fmt"

	"lostreply"
)

// checkBuild returns an error if another build of lostreply has written a result. what names that result, and remedy says
// how to get one of this build.
func checkBuild(build, what, remedy string) error {
	if build == lostreply.Build() {
		return nil
	}
	if build == "" {
		build = "an older one"
	}
	return fmt.Errorf("%s is from another build of lostreply (%s, and this is %s), whose faults may differ: %s",
		what, build, lostreply.Build(), remedy)
}
