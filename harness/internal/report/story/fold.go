package story

import (
	"cmp"
	"fmt"
)

// longestRound is the maximum length of a repeating group of lines that folded collapses.
const longestRound = 6

// folded collapses identical attempts into the first one, followed by a count. The delays between them may differ.
func folded(all []Line) (lines []Line) {
	for len(all) > 0 {
		round, times, end := repeatsAt(all)
		if times == 0 {
			lines = append(lines, all[0])
			all = all[1:]
			continue
		}
		more := Line{WorkerID: all[0].WorkerID, What: fmt.Sprintf("does the same %d more times", times)}
		for _, each := range all[:end] {
			more.Main = more.Main || each.Main
			more.status = cmp.Or(each.status, more.status)
		}
		if all[0].sends && round == 1 && all[0].isRetry {
			round = 0
			times = times + 1
		}
		if all[0].sends {
			more.What = fmt.Sprintf("sends it %d more times", times)
			if more.status != "" {
				more.What += ", and gets " + more.status
			}
		}
		lines = append(lines, all[:round]...)
		lines = append(lines, more)
		all = all[end:]
	}
	return lines
}

// repeatsAt detects whether the leading lines repeat at least twice. It returns the length of the group, the number of
// repetitions, and the index after the last one. Otherwise all three are 0.
func repeatsAt(all []Line) (round, times, end int) {
	var places []int
	for i, each := range all {
		if !each.TimePasses {
			places = append(places, i)
		}
	}
	isSame := func(i, j int) bool {
		a := all[places[i]]
		b := all[places[j]]
		if a.Again { // each such call has its own random key
			a.Key = b.Key
		}
		hasEffect := a.Done != "" && !a.isReplay
		mayDiffer := hasEffect && !a.Database && !a.Again // in what the line does not show
		return sameText(a, b) && !mayDiffer
	}
	for size := 1; size <= longestRound && !all[0].TimePasses; size++ {
		if size > len(places) {
			break
		}
		if size > 1 && all[places[size-1]].sends { // a request begins a round
			break
		}
		equal := 0
		for size+equal < len(places) && isSame(equal, size+equal) {
			equal++
		}
		times = equal / size
		if times > 1 {
			return places[size-1] + 1, times, places[size*(times+1)-1] + 1
		}
	}
	return 0, 0, 0
}
