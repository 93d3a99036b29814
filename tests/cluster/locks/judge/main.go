// Judges a history of one lock, read as JSON lines from standard input, against a fenced mutex:
// there is one holder at a time, fences only rise, and a lock is lost only when a lease has run
// out. Prints Ok, Illegal or Unknown.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// A hold is one call of withLock that ran its function; see Hold in ../holder.ts.
type hold struct {
	Fence                                  int64
	CalledMs, EnteredMs, SeenMs, SettledMs int64
	LeaseMs                                int64
	IsLost                                 bool
}

type step struct {
	hold     int
	acquires bool
	fence    int64
}

type mutex struct {
	holder int
	fence  int64
}

const free = -1

var model = porcupine.Model{
	Init: func() any { return mutex{free, -1} },
	Step: func(state, input, _ any) (bool, any) {
		before, next := state.(mutex), input.(step)
		if next.acquires {
			return before.holder == free && next.fence > before.fence, mutex{next.hold, next.fence}
		}
		return before.holder == next.hold, mutex{free, before.fence}
	},
}

func judge(holds []hold) porcupine.CheckResult {
	var operations []porcupine.Operation
	for id, h := range holds {
		// A hold ends, by release or expiry, after its signal was last seen not to have fired.
		endMs := h.SeenMs
		if h.IsLost {
			// Times are whole milliseconds, and timers round too.
			endMs = max(endMs, h.CalledMs+h.LeaseMs*9/10-2)
		}
		if endMs > h.SettledMs {
			return porcupine.Illegal
		}
		operations = append(operations,
			porcupine.Operation{Input: step{id, true, h.Fence}, Call: h.CalledMs, Return: h.EnteredMs},
			porcupine.Operation{Input: step{id, false, h.Fence}, Call: endMs, Return: h.SettledMs})
	}
	return porcupine.CheckOperationsTimeout(model, operations, time.Minute)
}

func main() {
	var holds []hold
	for decoder := json.NewDecoder(os.Stdin); ; {
		var h hold
		if err := decoder.Decode(&h); err == io.EOF {
			break
		} else if err != nil {
			log.Fatal(err)
		}
		holds = append(holds, h)
	}
	fmt.Println(judge(holds))
}
