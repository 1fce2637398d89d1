// Changes long lists in many ways. Each step checks that it has got the lists with which the step before has ended.
package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"math"
)

type Entry struct {
	Term    int
	Command any
	Tags    []string
	Count   *int
	Acks    Set[int]
}

type Tick struct{}

type Share struct{ Entries []Entry }

type Lists struct {
	Node
	Log, Other []Entry
	Array      [20]int
	Boxed      any
	Ticks      int
	Total      uint32
}

func newEntry(n int) Entry {
	commands := []any{n, fmt.Sprint("é\t\"", n), nil, []any{n, 0.5}, Fields{"keys": []any{n}}}
	return Entry{n, commands[n%len(commands)], []string{"a", "b"}, &n, Set[int]{n: {}}}
}

// clipped returns the list without spare capacity, so that append copies it. Go 1.19 has no slices.Clip.
func clipped(list []Entry) []Entry { return list[:len(list):len(list)] }

func (l *Lists) total() uint32 {
	text, _ := json.Marshal([]any{l.Log, l.Other, l.Array, l.Boxed})
	return crc32.ChecksumIEEE(text)
}

func (l *Lists) Boot() {
	l.Disk("log", &l.Log)
	l.Boxed = make([]any, 20)
	l.finish()
	l.SetTimer(Tick{}, "1ms")
}

func (l *Lists) OnShare(sender string, m Share) {
	l.check()
	l.Log = append(clipped(l.Log), m.Entries...)
	l.finish()
}

func (l *Lists) WhenTick(Tick) {
	l.check()
	for len(l.Log) < 24 {
		l.Log = append(clipped(l.Log), newEntry(l.Ticks+len(l.Log)))
	}
	l.Ticks++
	l.change(l.Ticks * 7 % len(l.Log))
	l.finish()
	l.SetTimer(Tick{}, "1ms")
}

func (l *Lists) change(i int) {
	switch entry := &l.Log[i]; l.Ticks % 13 {
	case 0:
		entry.Term++
	case 1: // Choose abandons the step after the change, and repeats it.
		*entry.Count++
		entry.Term += Choose([]int{0, 1, 2})
	case 2: // These parts are still shared in the next step.
		l.Other, l.Log[1] = l.Log[:20], l.Log[2]
	case 3:
		l.Log[2].Tags[0] += "x"
	case 4:
		entry.Acks.Add(-l.Ticks)
	case 5:
		l.changeCommands(i)
	case 6:
		l.Log = append(l.Log[:i], l.Log[i+1:]...)
	case 7:
		l.Array[i%20], l.Boxed.([]any)[i%20] = l.Ticks, l.Ticks
	case 8:
		l.writeInfinity(entry)
	case 9:
		l.Send(l.Others()[0], Share{l.Log[i:]})
	case 10: // The number of keys stays the same.
		delete(entry.Acks, Sorted(entry.Acks)[0])
		entry.Acks.Add(1000 + l.Ticks)
	case 11:
		l.Log, l.Other = l.Other, l.Log
	case 12:
		l.Log = l.Log[:i]
	}
}

func (l *Lists) changeCommands(from int) {
	for _, entry := range l.Log[from:] {
		switch command := entry.Command.(type) {
		case []any:
			command[0] = l.Ticks
		case Fields:
			if from%2 == 0 {
				command["keys"] = []any{nil}
			}
			command["keys"].([]any)[0] = l.Ticks
		}
	}
}

// writeInfinity recovers from a write that the library refuses halfway.
func (l *Lists) writeInfinity(entry *Entry) {
	defer func() { entry.Command = recover() }()
	entry.Command = math.Inf(1)
	l.Write(Fields{"log": l.Log})
}

func (l *Lists) check() {
	if l.total() != l.Total {
		panic("the lists have changed between two steps")
	}
}

func (l *Lists) finish() {
	l.Total = l.total()
	fmt.Println("total", l.Total)
	if l.Ticks%3 == 0 {
		l.Write(Fields{"log": l.Log})
		l.Sync()
	}
}

func main() { Run(&Lists{}) }
