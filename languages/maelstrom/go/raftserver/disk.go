// The Persister as a file: the lengths of the state and of the snapshot in a line, and then both.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"reflect"
)

// diskName is in the working directory, which survives a crash.
const diskName = "persister"

// disk stays open and is never truncated, because file systems then wait for the device.
var disk *os.File

// The snapshot in the Persister, and its content if that can be read.
var (
	savedSnapshot []byte
	savedStore    storeState
)

// load fills a Persister and the store with what the process before a crash has saved.
func load(persister reflect.Value) {
	file, err := os.OpenFile(diskName, os.O_RDWR|os.O_CREATE, 0o600)
	check(err)
	defer func() { disk = file }()
	data, err := io.ReadAll(file)
	check(err)
	lengths, data, found := bytes.Cut(data, []byte("\n"))
	if !found {
		return
	}
	var state, snapshot int
	_, err = fmt.Sscan(string(lengths), &state, &snapshot)
	check(err)
	method := persister.MethodByName("Save")
	if !method.IsValid() {
		method = persister.MethodByName("SaveStateAndSnapshot")
	}
	// An empty part becomes nil, as in a new Persister.
	part := func(from, length int) reflect.Value {
		return reflect.ValueOf(append([]byte(nil), data[from:from+length]...))
	}
	method.Call([]reflect.Value{part(0, state), part(state, snapshot)})
	if snapshot > 0 {
		restore(savedSnapshot, nil)
	}
}

// save is called after each change of the Persister.
func save(state, snapshot []byte) {
	if !bytes.Equal(snapshot, savedSnapshot) {
		savedSnapshot, savedStore = bytes.Clone(snapshot), storeState{}
		_ = json.Unmarshal(snapshot, &savedStore) // restore reports a wrong snapshot if it is ever used.
	}
	if disk == nil {
		return
	}
	_, err := disk.WriteAt(fmt.Appendf(nil, "%d %d\n%s%s", len(state), len(snapshot), state, snapshot), 0)
	check(err)
	hooks.write("\x1esaved\n")
	lookAtState()
}
