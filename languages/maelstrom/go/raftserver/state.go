// The server's term, and whether it leads. Only GetState tells them, and it needs the server's lock. So a goroutine of its own asks
// whenever the server has done something that we can see. It can miss a state that ends within the same step.

package main

import "fmt"

var mayHaveChanged = make(chan struct{}, 1)

func lookAtState() {
	select {
	case mayHaveChanged <- struct{}{}:
	default:
	}
}

func watchState() {
	hooks.neverDelay()
	<-started
	var knownState, knownFields string
	for ; ; <-mayHaveChanged {
		var term int
		var leads bool
		watch("GetState", func() { term, leads = server.GetState() })
		if state := fmt.Sprint(term, leads); state != knownState {
			report("state %s", state)
			knownState = state
		}
		if fields := readFields(); fields != knownFields {
			report("fields %s", fields)
			knownFields = fields
		}
		if leads {
			proposeMarks(term)
		}
	}
}
