package try

import "testing"

func TestTableNamesAsORMsSpellThem(t *testing.T) {
	t.Parallel()
	for inLabel, want := range map[string]bool{"public.Order": true, "Order": true, "order": false, "shop.Order": false} {
		if namesTable(`"Order"`, inLabel) != want {
			t.Errorf("%s means the table %q: want %v", inLabel, `"Order"`, want)
		}
	}
	if !namesTable(`shop."Order"`, "shop.Order") {
		t.Error("shop.Order does not mean the table of that schema")
	}
}
