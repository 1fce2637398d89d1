// RPCs as messages.

package main

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// callTimeouts has the times after which a call without a reply returns false. Each call draws one. The course's labrpc.go delivers a
// reply after up to 2.2 s, and can also return false at once.
var callTimeouts = [...]time.Duration{500 * time.Millisecond, longestCall, longestCall, longestCall}

const longestCall = 2500 * time.Millisecond

// gobField has the arguments or the reply in the encoding of the course's network. The other fields are only shown.
const gobField = "pessimist_gob"

// peerNames has the node for each *labrpc.ClientEnd.
var peerNames = map[interface{}]string{}

// lastCaller has the name of the node whose call has arrived last.
var lastCaller atomic.Value

var calls = struct {
	sync.Mutex
	lastID  int
	waiting map[string]chan []byte
}{
	lastID:  rand.Intn(1_000_000) * 1000, // A reply to a call from before a crash must not fit.
	waiting: map[string]chan []byte{},
}

// asksForVotes is whether the server's last call was for a vote, and no leader has called since.
var asksForVotes atomic.Bool

func nextID() int {
	calls.Lock()
	defer calls.Unlock()
	calls.lastID++
	return calls.lastID
}

// call replaces ClientEnd.Call.
func call(peer interface{}, method string, args, reply interface{}) bool {
	lookAtState()
	defer lookAtState()
	arrived := make(chan []byte, 1)
	id := toJSON(nextID())
	asksForVotes.Store(strings.Contains(method, "Vote"))
	calls.Lock()
	calls.waiting[string(id)] = arrived
	calls.Unlock()

	var callers [2]uintptr
	place := placeLine(callers[:runtime.Callers(3, callers[:])])
	hooks.write(place + rpcLine(peerNames[peer], method[strings.LastIndex(method, ".")+1:], "msg_id", id, args))
	timeout := time.NewTimer(callTimeouts[rand.Intn(len(callTimeouts))])
	defer timeout.Stop()
	select {
	case data := <-arrived:
		fromGob(data, reply)
		return true
	case <-timeout.C:
		takeCall(id)
		return false
	}
}

// takeCall returns the channel of a call that still waits, or nil.
func takeCall(id json.RawMessage) chan []byte {
	calls.Lock()
	defer calls.Unlock()
	arrived := calls.waiting[string(id)]
	delete(calls.waiting, string(id))
	return arrived
}

func onReply(reply body) {
	if arrived := takeCall(reply["in_reply_to"]); arrived != nil {
		arrived <- reply.gob()
	}
}

func onCall(request message) {
	<-started
	lastCaller.Store(request.Src)
	name := request.Body.kind()
	handler, ok := reflect.TypeOf(server).MethodByName(name)
	if !ok {
		fail("%s calls Raft.%s, but Raft has no exported method with this name", request.Src, name)
	}
	if !strings.Contains(name, "Vote") {
		asksForVotes.Store(false)
	}
	args, reply := reflect.New(handler.Type.In(1)), reflect.New(handler.Type.In(2).Elem())
	fromGob(request.Body.gob(), args.Interface())
	handler.Func.Call([]reflect.Value{reflect.ValueOf(server), args.Elem(), reply})
	place := placeLine([]uintptr{handler.Func.Pointer() + 1})
	hooks.write(place + rpcLine(request.Src, name+"Reply", "in_reply_to", request.Body["msg_id"], reply.Interface()))
	lookAtState()
}

// rpcLine returns the message with the arguments or the reply of a call.
func rpcLine(dest, kind, idField string, id json.RawMessage, value interface{}) string {
	shown := ""
	// A value that is no JSON object is sent without fields to show.
	if text, err := json.Marshal(value); err == nil && strings.HasPrefix(string(text), `{"`) {
		shown = string(text[1:len(text)-1]) + ","
	}
	return fmt.Sprintf(`{"src":%s,"dest":%s,"body":{"type":"%s",%s"%s":%s,"%s":%s}}`+"\n",
		toJSON(me), toJSON(dest), kind, shown, idField, id, gobField, toJSON(toGob(value)))
}

func (b body) gob() (data []byte) {
	check(json.Unmarshal(b[gobField], &data))
	return data
}
