// Write a node of a distributed system in Go. Pessimist runs it, breaks things, and shows you why.
//
// A node is a struct that embeds Node. Its fields are its state, and a crash deletes them. Messages and timers are structs, too.
// Fields are exported, and hold numbers, strings, structs, pointers, slices, maps or a Set. Scenarios know VotedFor as voted_for.
// Values are copied between steps, so two fields never share one. A field named Settings is a struct that a scenario can change.
//
//	func (r *Raft) Boot()                             starts the process, for the first time or after a crash
//	func (r *Raft) OnVote(sender string, m Vote)      handles the message Vote
//	func (r *Raft) WhenElection(t ElectionTimer)      handles the timer election
//	func (r *Raft) DoPut(op int, p Put)               starts an operation
//	func main() { Run(&Raft{}) }

package main

import (
	"bufio"
	"embed"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"math"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"sort"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"
)

// Node is one process. Its handlers return at once; messages, timers and writes take place afterwards, in their order.
// The lines that they print with fmt.Println are notes in the run.
type Node struct{}

// Fields are named values, for a write or a fact.
type Fields = map[string]any

// Me returns the name of this node.
func (Node) Me() string { return pessimist.question().Me }

// Peers returns its group, with itself.
func (Node) Peers() []string { return pessimist.members("") }

// Others returns its group, without itself.
func (n Node) Others() []string { return pessimist.members(n.Me()) }

// Nodes returns all groups, by their names.
func (Node) Nodes() map[string][]string { return pessimist.question().Nodes }

// Disk reads a value that was written and has survived, in Boot: Disk("term", &r.Term). It returns false if there is none.
func (Node) Disk(name string, target any) bool { return pessimist.read(name, reflect.ValueOf(target)) }

// OpTimeout returns the time after which the client should give up, or "" for never. Call it in a method Do....
func (Node) OpTimeout() string { return pessimist.during("operation", "OpTimeout", "Do...").Timeout }

// OpRetries returns whether the client may send its request again. Call it in a method Do....
func (Node) OpRetries() bool { return pessimist.during("operation", "OpRetries", "Do...").Retry }

// Send calls the method On... of another node that takes this message. It can be lost, delayed, duplicated or overtaken.
func (Node) Send(to string, message any) {
	pessimist.do("send", pessimist.node(to), pessimist.kind("On", message), pessimist.pack(message))
}

// SetTimer calls the method When... that takes this timer, once: after "150ms", or after a random time in "150ms", "300ms".
// Setting it again moves it.
func (Node) SetTimer(timer any, after ...string) {
	var span any = after
	if len(after) == 1 {
		span = after[0]
	}
	pessimist.do("timer", pessimist.kind("When", timer), span, pessimist.pack(timer))
}

// StopTimer stops the timer with this type and these fields, if it is set.
func (Node) StopTimer(timer any) {
	pessimist.do("cancel", pessimist.kind("When", timer), pessimist.pack(timer))
}

// Write stores values on the disk, all of them or none. A crash can lose them until Sync.
func (Node) Write(values Fields) { pessimist.do("write", pessimist.each(values, pessimist.changes)) }

// Sync makes the writes durable. Everything that you do after it waits for the disk.
func (Node) Sync() { pessimist.do("sync") }

// Fact reports an event to the checks: Fact("BecameLeader", Fields{"term": 3}).
func (Node) Fact(kind string, fields Fields) {
	pessimist.do("fact", kind, pessimist.each(fields, pessimist.datum))
}

// Reply answers a request of a built-in client. The value can be nil.
func (Node) Reply(client string, op int, value any) {
	pessimist.do("reply", pessimist.node(client), op, pessimist.datum("the reply", value))
}

// Refuse answers that the request has had no effect, and will never have one.
func (Node) Refuse(client string, op int) {
	pessimist.do("reply", pessimist.node(client), op, nil, true)
}

// Redirect sends a built-in client to another server.
func (Node) Redirect(client string, op int, server string) {
	pessimist.do("redirect", pessimist.node(client), op, pessimist.node(server))
}

// Done ends an operation that a method Do... has started, with its result.
func (Node) Done(op int, value any) { pessimist.do("return", op, pessimist.datum("the result", value)) }

// Fail ends such an operation: it has certainly had no effect.
func (Node) Fail(op int) { pessimist.do("refuse", op) }

// GiveUp ends such an operation: whether it has an effect is unknown.
func (Node) GiveUp(op int) { pessimist.do("give_up", op) }

// Now returns the time of day in seconds, by this node's own clock. It can be wrong, and it can jump.
func (Node) Now() float64 { return pessimist.clock("now") }

// Uptime returns the seconds since this machine started. This clock never jumps.
func (Node) Uptime() float64 { return pessimist.clock("uptime") }

// Choose returns one of the items: a random one in a run, and each of them in a search.
func Choose[T any](items []T) T { return items[pessimist.choose(len(items))] }

// Set is a map without values. Create one with Set[string]{}.
type Set[T comparable] map[T]struct{}

// Add adds an item. To remove one, use delete.
func (s Set[T]) Add(item T) { s[item] = struct{}{} }

// Has returns whether the set contains an item.
func (s Set[T]) Has(item T) bool { _, has := s[item]; return has }

// Sorted returns the keys of a map or a Set in order. Loop over these, because Go loops over a map in a random order.
func Sorted[M ~map[K]V, K ~int | ~int64 | ~uint64 | ~float64 | ~string, V any](entries M) []K {
	keys := make([]K, 0, len(entries))
	for key := range entries {
		keys = append(keys, key)
	}
	sort.Slice(keys, func(i, j int) bool { return keys[i] < keys[j] })
	return keys
}

// InGroup tells Run that the nodes of one group run this part of a protocol. Other groups get built-in clients.
func InGroup(protocol, group string, node interface{ Boot() }) interface{ Boot() } {
	return pessimistPart{node, protocol, group}
}

// Run starts the program. Scenarios know a protocol by the name of its struct: Run(&Raft{}), or several: Run(&Lamport{}, &Vector{}).
// For a struct in each group: Run(InGroup("Calls", "server", &Server{}), InGroup("Calls", "client", &Client{})).
// The values in these structs are the defaults of the settings, and the state before Boot.
func Run(nodes ...interface{ Boot() }) {
	_, file, _, _ := runtime.Caller(1)
	file = file[strings.LastIndex(file, "/")+1:]
	if input, err := os.Stdin.Stat(); err == nil && input.Mode()&os.ModeCharDevice != 0 {
		fmt.Fprintln(os.Stderr, "Pessimist starts this program for you:  pessimist run SCENARIO --program", file)
		os.Exit(1)
	}
	out, questions := json.NewEncoder(os.Stdout), json.NewDecoder(os.Stdin)
	questions.UseNumber()
	os.Stdout = os.Stderr
	go pessimist.watch(out)
	for {
		var q pessimistQuestion
		if questions.Decode(&q) != nil || out.Encode(pessimist.answer(&q, nodes, file)) != nil {
			return
		}
	}
}

// The rest of this file talks to the simulator. You do not need it to write a protocol.
// It shares the package with your code, so its functions are methods of one value and take none of your names.

var pessimist = &pessimistLibrary{parts: map[[2]string]any{}, kinds: map[[3]any]string{}, handlers: map[[3]any]int{},
	layouts: map[reflect.Type]map[string][]int{}, lists: map[[2]string][]any{}, sources: map[string][]string{}}

//go:embed [a-zA-Z0-9]*.go
var pessimistSources embed.FS

type pessimistLibrary struct {
	q        *pessimistQuestion                // of the current step
	steps    atomic.Int64                      // odd while a step runs
	checks   bool                              // whether this instance repeats the steps of another one
	parts    map[[2]string]any                 // the nodes that Run got, by protocol and group
	kinds    map[[3]any]string                 // the messages and timers, by protocol, prefix of the handler, and type
	handlers map[[3]any]int                    // the indexes of methods, by the node's type, prefix and kind
	layouts  map[reflect.Type]map[string][]int // the fields of structs, by their names in scenarios
	lists    map[[2]string][]any               // the long lists as they were received, by node and field
	sources  map[string][]string               // the lines of the program's own files
	printed  chan string                       // the output between effects; nil if the program never prints
}

type pessimistQuestion struct {
	On, Protocol, Me, Kind, From, Timeout string
	ID                                    int
	Retry, Check                          bool
	Nodes                                 map[string][]string
	Settings, State, Disk, With           Fields
	Chosen                                []int
	Clock                                 map[string]int64
	group                                 string
	effects                               [][]any
	request                               Fields                   // for a random number or the clock
	long                                  map[string]reflect.Value // copies of the long lists before the step
}

type pessimistPart struct {
	node            interface{ Boot() }
	protocol, group string
}

func (part pessimistPart) Boot() { part.node.Boot() }

func (*pessimistLibrary) require(holds bool, format string, values ...any) {
	if !holds {
		panic(fmt.Sprintf(format, values...))
	}
}

func (p *pessimistLibrary) question() *pessimistQuestion {
	p.require(p.q != nil, "the methods of Node work only in Boot and in handlers")
	return p.q
}

func (p *pessimistLibrary) during(input, method, handler string) *pessimistQuestion {
	p.require(p.question().On == input, "%s works only in %s", method, handler)
	return p.q
}

func (p *pessimistLibrary) members(except string) []string {
	names := []string{}
	for _, name := range p.question().Nodes[p.q.group] {
		if name != except {
			names = append(names, name)
		}
	}
	return names
}

// groupOf returns the group of a node, and refuses any other name.
func (p *pessimistLibrary) groupOf(name string) string {
	for group, members := range p.question().Nodes {
		for _, member := range members {
			if member == name {
				return group
			}
		}
	}
	panic(fmt.Sprintf("expected the name of a node, such as %q, found %q", p.q.Me, name))
}

func (p *pessimistLibrary) node(name string) string { p.groupOf(name); return name }

func (p *pessimistLibrary) kind(prefix string, value any) string {
	kind, sender := p.kinds[[3]any{p.question().Protocol, prefix, reflect.TypeOf(value)}], map[string]string{"On": "sender string, "}
	p.require(kind != "", "no handler takes this %T: expected a method %s...(%sit T), where T is the type of this struct", value, prefix, sender[prefix])
	return kind
}

// do adds the lines that were printed since the last effect, and then this effect, if there is one.
func (p *pessimistLibrary) do(effect ...any) {
	q := p.question()
	p.require(len(q.effects) < 100000, "this step does not end: it has 100,000 effects")
	if p.printed != nil {
		fmt.Print("\x00")
		for _, line := range strings.FieldsFunc(<-p.printed, func(letter rune) bool { return letter == '\n' || letter == 0 }) {
			q.effects = append(q.effects, []any{"note", line})
		}
	}
	if effect != nil {
		q.effects = append(q.effects, effect)
	}
}

// ask ends the step, unless the question has the needed value. The simulator then repeats the step with it.
func (p *pessimistLibrary) ask(isGiven bool, request Fields) {
	if !isGiven && p.q.request == nil {
		p.q.request = request
	}
	p.require(isGiven, "the simulator will repeat this step")
}

func (p *pessimistLibrary) choose(count int) (index int) {
	p.require(count > 0, "there is nothing to choose from")
	p.ask(len(p.question().Chosen) > 0, Fields{"choose": count})
	index, p.q.Chosen = p.q.Chosen[0], p.q.Chosen[1:]
	return index
}

func (p *pessimistLibrary) clock(name string) float64 {
	p.ask(p.question().Clock != nil, Fields{"clock": true})
	return float64(p.q.Clock[name]) / 1e9
}

func (p *pessimistLibrary) read(name string, target reflect.Value) bool {
	value, isWritten := p.during("boot", "Disk", "Boot").Disk[name]
	p.require(target.Kind() == reflect.Pointer, "Disk needs a pointer, as in Disk(\"term\", &r.Term)")
	if isWritten {
		p.unpack(name, value, target.Elem())
	}
	return isWritten
}

// snake converts VotedFor to voted_for.
func (*pessimistLibrary) snake(name string) string {
	return strings.ToLower(regexp.MustCompile(`([a-z0-9])([A-Z])`).ReplaceAllString(name, "${1}_$2"))
}

// layout returns the fields of a struct, with those of embedded structs.
func (p *pessimistLibrary) layout(t reflect.Type) map[string][]int {
	if p.layouts[t] == nil {
		fields := map[string][]int{}
		for i := 0; i < t.NumField(); i++ {
			field, inner := t.Field(i), map[string][]int{p.snake(t.Field(i).Name): nil}
			if field.Anonymous && field.Type.Kind() == reflect.Struct {
				inner = p.layout(field.Type)
			} else if !field.IsExported() {
				p.require(t.PkgPath() == "main" || t.Name() == "", "%v cannot be kept between steps: use numbers, strings and structs of your own", t)
				panic(fmt.Sprintf("the field %s of %v cannot be kept between steps: begin its name with a capital letter", field.Name, t))
			}
			for name, index := range inner {
				p.require(fields[name] == nil, "%v has two fields that scenarios would know as %s", t, name)
				fields[name] = append([]int{i}, index...)
			}
		}
		p.layouts[t] = fields
	}
	return p.layouts[t]
}

func (p *pessimistLibrary) pack(value any) any {
	return p.packed(fmt.Sprintf("%T", value), reflect.ValueOf(value), 0)
}

// datum packs a value for the checks. To them, a nil slice is an empty list.
func (p *pessimistLibrary) datum(name string, value any) any {
	if v := reflect.ValueOf(value); v.Kind() == reflect.Slice && v.Len() == 0 {
		return []any{}
	}
	return p.packed(name, reflect.ValueOf(value), 0)
}

// changes packs a field of a state or a write. Of a long list, only the changes are sent.
func (p *pessimistLibrary) changes(name string, value any) any {
	v, old, kept := reflect.ValueOf(value), p.question().long[name], 0
	if v.Kind() == reflect.Slice && old.IsValid() {
		for kept < v.Len() && kept < old.Len() && reflect.DeepEqual(v.Index(kept).Interface(), old.Index(kept).Interface()) {
			kept++
		}
	}
	if kept == 0 {
		return p.packed(name, v, 0)
	}
	return Fields{"$list": []any{kept, p.packed(name, v.Slice(kept, v.Len()), 0)}}
}

func (*pessimistLibrary) each(values Fields, pack func(string, any) any) Fields {
	packed := Fields{}
	for _, name := range Sorted(values) {
		packed[name] = pack(name, values[name])
	}
	return packed
}

// packed converts a value to JSON. It refuses a value that unpack could not restore; name is for that message.
func (p *pessimistLibrary) packed(name string, v reflect.Value, depth int) any {
	p.require(depth < 100, "%s: this value is nested too deeply; does it contain itself?", name)
	switch kind := v.Kind(); {
	case !v.IsValid(), (kind == reflect.Pointer || kind == reflect.Interface || kind == reflect.Slice || kind == reflect.Map) && v.IsNil():
		return nil
	case v.Type() == reflect.TypeOf(time.Second):
		return fmt.Sprint(v.Int(), "ns")
	case kind == reflect.Bool:
		return v.Bool()
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return v.Uint()
	case v.CanFloat() && !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0):
		return json.Number(strconv.FormatFloat(v.Float(), 'e', -1, 64))
	case kind == reflect.String && utf8.ValidString(v.String()):
		return v.String()
	case kind == reflect.Pointer:
		return p.packed(name, v.Elem(), depth+1)
	case kind == reflect.Interface:
		switch v.Interface().(type) {
		case bool, int, float64, string, []any, Fields:
			return p.packed(name, v.Elem(), depth+1)
		}
		panic(fmt.Sprintf("%s: an interface can keep bool, int, float64, string, []any and Fields between steps, found %v: declare that type", name, v.Elem().Type()))
	case kind == reflect.Slice || kind == reflect.Array:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = p.packed(name, v.Index(i), depth+1)
		}
		return items
	case kind == reflect.Map:
		keys, pairs := []any{}, [][2]any{}
		for it := v.MapRange(); it.Next(); {
			keys = append(keys, p.packed(name, it.Key(), depth+1))
			pairs = append(pairs, [2]any{keys[len(pairs)], p.packed(name, it.Value(), depth+1)})
		}
		p.require(v.Type().Key().Kind() != reflect.Pointer, "%s: pointers change between steps, so they cannot be keys", name)
		if v.Type().Elem() == reflect.TypeOf(struct{}{}) {
			return Fields{"$set": keys}
		}
		return Fields{"$map": pairs}
	case kind == reflect.Struct:
		fields := Fields{}
		for field, index := range p.layout(v.Type()) {
			fields[field] = p.packed(field, v.FieldByIndex(index), depth+1)
		}
		return fields
	}
	panic(fmt.Sprintf("%s: expected a finite number, UTF-8 string, struct, pointer, slice or map, found %v", name, v.Type()))
}

// unpack stores a value from JSON in v; name is for the message if it does not fit.
func (p *pessimistLibrary) unpack(name string, value any, v reflect.Value) {
	v.Set(reflect.Zero(v.Type()))
	if value != nil && !p.fill(name, value, v) {
		found, _ := json.Marshal(value)
		panic(fmt.Sprintf("%s: expected a value of type %v, found %.60s", name, v.Type(), found))
	}
}

func (p *pessimistLibrary) fill(name string, value any, v reflect.Value) bool {
	fields, isObject := value.(Fields)
	items, isList := value.([]any)
	if tuple, isTuple := fields["$tuple"].([]any); isTuple {
		items, isList, isObject = tuple, true, false
	}
	number, _ := value.(json.Number)
	whole, notWhole := strconv.ParseInt(string(number), 10, 64)
	switch t, kind := v.Type(), v.Kind(); {
	case t == reflect.TypeOf(time.Second):
		span, err := time.ParseDuration(fmt.Sprint(value))
		v.SetInt(int64(span))
		return err == nil
	case kind == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		p.unpack(name, value, v.Elem())
	case kind == reflect.Interface && t.NumMethod() == 0:
		plain := reflect.TypeOf(value)
		if isList {
			plain = reflect.TypeOf(items)
		} else if number != "" {
			plain = reflect.TypeOf(map[bool]any{true: 0, false: 0.0}[notWhole == nil])
		}
		inner := reflect.New(plain).Elem()
		p.unpack(name, value, inner)
		v.Set(inner)
	case v.CanInt() && notWhole == nil && !v.OverflowInt(whole), v.CanUint() && notWhole == nil && whole >= 0 && !v.OverflowUint(uint64(whole)):
		v.Set(reflect.ValueOf(whole).Convert(t))
	case v.CanFloat() && number != "":
		fraction, _ := number.Float64()
		v.SetFloat(fraction)
	case (kind == reflect.Bool || kind == reflect.String) && reflect.TypeOf(value).Kind() == kind && number == "":
		v.Set(reflect.ValueOf(value).Convert(t))
	case isList && (kind == reflect.Slice || kind == reflect.Array && t.Len() == len(items)):
		if kind == reflect.Slice {
			v.Set(reflect.MakeSlice(t, len(items), len(items)))
		}
		for i, item := range items {
			p.unpack(name, item, v.Index(i))
		}
	case kind == reflect.Map && (isObject || isList && t.Elem().Size() == 0):
		p.fillMap(name, fields, items, v)
	case kind == reflect.Struct && isObject:
		layout := p.layout(t)
		fits := len(layout) == len(fields)
		for field, index := range layout {
			item, isGiven := fields[field]
			fits = fits && isGiven
			p.unpack(field, item, v.FieldByIndex(index))
		}
		if !fits {
			panic(fmt.Sprintf("%s has the fields %v, but %v has %v", name, Sorted(fields), t, Sorted(layout)))
		}
	default:
		return false
	}
	return true
}

// fillMap reads a map or a set. A scenario writes a set as a list of items.
func (p *pessimistLibrary) fillMap(name string, fields Fields, items []any, v reflect.Value) {
	pairs, isMap := fields["$map"].([]any)
	if set, isSet := fields["$set"].([]any); isSet {
		items = set
	}
	for _, item := range items {
		pairs = append(pairs, []any{item, nil})
	}
	if !isMap && items == nil {
		for _, key := range Sorted(fields) {
			pairs = append(pairs, []any{key, fields[key]})
		}
	}
	v.Set(reflect.MakeMap(v.Type()))
	for i := range pairs {
		if p.checks {
			// Go mostly loops over a small map in the order of insertion. With another order, a step that depends on it has another result.
			i = len(pairs) - 1 - i
		}
		key, item := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		p.unpack(name, pairs[i].([]any)[0], key)
		p.unpack(name, pairs[i].([]any)[1], item)
		v.SetMapIndex(key, item)
	}
}

func (p *pessimistLibrary) answer(q *pessimistQuestion, nodes []interface{ Boot() }, file string) (answer Fields) {
	defer func() {
		if cause := recover(); q.request != nil {
			answer = q.request
		} else if cause != nil {
			answer = p.failure(strings.ReplaceAll(fmt.Sprint(cause), "main.", ""), debug.Stack())
		}
		if p.q != nil {
			q.effects = nil
			p.do() // This drops the output of a step that has not ended.
			p.steps.Add(1)
		}
		p.q = nil
	}()
	if q.On == "start" {
		p.checks = q.Check
		if refusal := p.inspect(file); refusal != nil {
			return refusal
		}
		return p.declaration(nodes)
	}
	p.q = q
	p.steps.Add(1)
	return p.step(q)
}

func (p *pessimistLibrary) declaration(nodes []interface{ Boot() }) Fields {
	protocols, declared := []Fields{}, map[string]Fields{}
	for _, node := range nodes {
		part, isPart := node.(pessimistPart)
		if !isPart {
			part = pessimistPart{node, reflect.Indirect(reflect.ValueOf(node)).Type().Name(), ""}
		}
		v := reflect.ValueOf(part.node)
		p.require(v.Kind() == reflect.Pointer && v.Elem().Kind() == reflect.Struct, "expected a pointer to a struct, as in Run(&Raft{}), found %T", part.node)
		if declared[part.protocol] == nil {
			declared[part.protocol] = Fields{"name": part.protocol, "groups": []string{}, "messages": []string{}, "timers": []string{}}
			protocols = append(protocols, declared[part.protocol])
		}
		protocol := declared[part.protocol]
		if p.parts[[2]string{part.protocol, part.group}] = part.node; isPart {
			protocol["groups"] = append(protocol["groups"].([]string), part.group)
		}
		if index := p.layout(v.Elem().Type())["settings"]; index != nil {
			p.require(v.Elem().FieldByIndex(index).Kind() == reflect.Struct, "the field Settings of %T must be a struct", part.node)
			settings := p.pack(v.Elem().FieldByIndex(index).Interface()).(Fields)
			earlier, _ := protocol["settings"].(Fields)
			for name, value := range earlier {
				settings[name] = value
			}
			protocol["settings"] = settings
		}
		p.declareHandlers(v.Type(), protocol)
	}
	hint := "loop over Sorted(aMap), keep all state in the node's fields, and use Choose(items) and Now()"
	return Fields{"version": 1, "protocols": protocols, "lists": true, "hint": hint}
}

func (p *pessimistLibrary) declareHandlers(t reflect.Type, protocol Fields) {
	for i := 0; i < t.NumMethod(); i++ {
		method := t.Method(i)
		words := regexp.MustCompile(`^(?:(On|When|Do)([A-Z].*)|Boot)$`).FindStringSubmatch(method.Name)
		_, getsCopy := t.Elem().MethodByName(method.Name)
		p.require(words == nil || !getsCopy, "%s would change only a copy of the state: give it a receiver of type %v", method.Name, t)
		if words == nil || method.Name == "Boot" {
			continue
		}
		prefix, kind, taken := words[1], words[2], method.Type.In(method.Type.NumIn()-1)
		first := map[string]string{"On": "string, ", "Do": "int, "}[prefix]
		p.require(taken.Kind() == reflect.Struct && method.Type.String() == fmt.Sprintf("func(%v, %s%v)", t, first, taken),
			"expected %s to take (%sa struct) and return nothing; if it is not a handler, rename it", method.Name, first)
		if prefix == "When" {
			kind = p.snake(kind)
		}
		key, list := [3]any{protocol["name"], prefix, taken}, map[string]string{"On": "messages", "When": "timers"}[prefix]
		if p.layout(taken); list != "" {
			p.require(p.kinds[key] == "" || p.kinds[key] == kind, "%s and the handler of %s both take %v: give each its own type", method.Name, p.kinds[key], taken)
			p.kinds[key], protocol[list] = kind, append(protocol[list].([]string), kind)
		}
		p.handlers[[3]any{t, prefix, kind}] = i
	}
}

func (p *pessimistLibrary) step(q *pessimistQuestion) Fields {
	q.group, q.effects, q.long = p.groupOf(q.Me), [][]any{}, map[string]reflect.Value{}
	initial := p.parts[[2]string{q.Protocol, q.group}]
	if initial == nil {
		initial = p.parts[[2]string{q.Protocol, ""}]
	}
	node := reflect.New(reflect.TypeOf(initial).Elem())
	if q.On == "boot" {
		text, _ := json.Marshal(p.pack(initial))
		copied := json.NewDecoder(strings.NewReader(string(text)))
		copied.UseNumber()
		p.require(copied.Decode(&q.State) == nil, "the values of %T in Run cannot be copied", initial)
	}
	p.restore(q, node.Elem())
	if q.On == "boot" {
		node.Interface().(interface{ Boot() }).Boot()
	} else {
		prefix := map[string]string{"message": "On", "timer": "When", "operation": "Do"}[q.On]
		index, exists := p.handlers[[3]any{node.Type(), prefix, q.Kind}]
		p.require(exists, "%v has no method %s%s", node.Elem().Type(), prefix, q.Kind)
		handler := node.Method(index)
		taken := reflect.New(handler.Type().In(handler.Type().NumIn() - 1)).Elem()
		p.unpack(q.Kind, q.With, taken)
		first := map[string][]reflect.Value{"On": {reflect.ValueOf(q.From)}, "Do": {reflect.ValueOf(q.ID)}}[prefix]
		handler.Call(append(first, taken))
	}
	p.do()
	state := Fields{}
	for name, index := range p.layout(node.Elem().Type()) {
		if field := node.Elem().FieldByIndex(index); field.Kind() == reflect.Interface {
			state[name] = p.packed(name, field, 0)
		} else if name != "settings" {
			state[name] = p.changes(name, field.Interface())
		}
	}
	return Fields{"kind": node.Elem().Type().Name(), "state": state, "do": q.effects}
}

// restore fills a node with the state and the settings of a question.
func (p *pessimistLibrary) restore(q *pessimistQuestion, node reflect.Value) {
	for name, value := range q.State {
		fields, _ := value.(Fields)
		if change, isLong := fields["$list"].([]any); isLong {
			key := [2]string{q.Me, name}
			kept, _ := change[0].(json.Number).Int64()
			p.lists[key] = append(p.lists[key][:kept], change[1].([]any)...)
			q.State[name], q.long[name] = p.lists[key], reflect.Value{}
		}
	}
	for name, index := range p.layout(node.Type()) {
		field := node.FieldByIndex(index)
		if name == "settings" {
			for setting, index := range p.layout(field.Type()) {
				p.unpack(setting, q.Settings[setting], field.FieldByIndex(index))
			}
			continue
		}
		p.unpack(name, q.State[name], field)
		if _, isLong := q.long[name]; isLong && field.Kind() == reflect.Slice {
			q.long[name] = reflect.New(field.Type()).Elem()
			p.unpack(name, q.State[name], q.long[name])
		}
	}
}

// failure describes an error, with the program's own lines that led to it.
func (p *pessimistLibrary) failure(text string, stack []byte) Fields {
	var at any
	lines := []string{}
	for _, frame := range regexp.MustCompile(`(?m)^main\.\S*?(\w+)(?:\[\.\.\.\])?\(.*\)\n\t(?:.*/)?(.+\.go):(\d+)`).FindAllStringSubmatch(string(stack), -1) {
		number, _ := strconv.Atoi(frame[3])
		if source := p.sources[frame[2]]; number <= len(source) && len(lines) < 3 && frame[1] != "main" {
			if at == nil {
				at = frame[2] + ":" + frame[3]
			}
			lines = append([]string{fmt.Sprintf("\n  %s:%d  %s  %s", frame[2], number, frame[1], strings.TrimSpace(source[number-1]))}, lines...)
		}
	}
	return Fields{"error": text + strings.Join(lines, ""), "at": at}
}

// watch reports a step that does not end, shortly before the simulator would give up on it.
func (p *pessimistLibrary) watch(out *json.Encoder) {
	seconds, err := strconv.Atoi(os.Getenv("PESSIMIST_PATIENCE"))
	if err != nil || seconds <= 0 {
		seconds = 5
	}
	for ticks, step := 0, int64(0); ticks < 7*seconds; ticks++ {
		time.Sleep(100 * time.Millisecond)
		if current := p.steps.Load(); current != step || current%2 == 0 {
			ticks, step = 0, current
		}
	}
	stack := make([]byte, 1<<16)
	answer := p.failure("this step does not end: a handler must return at once", stack[:runtime.Stack(stack, true)])
	answer["endless"] = true
	_ = out.Encode(answer)
	os.Exit(1)
}

// inspect reads the program's own files, and returns an error for the first line that would make a run impossible to repeat.
// Go cannot replace time.Now, and a repeated step would mostly see the same second.
func (p *pessimistLibrary) inspect(mainFile string) (refusal Fields) {
	entries, _ := pessimistSources.ReadDir(".")
	for _, entry := range entries {
		name, places := entry.Name(), token.NewFileSet()
		text, _ := pessimistSources.ReadFile(name)
		if name == "pessimist.go" || strings.HasSuffix(name, "_test.go") || name != mainFile && strings.Contains(string(text), "\nfunc main()") {
			continue
		}
		file, err := parser.ParseFile(places, name, text, 0)
		if err != nil {
			continue // The compiler has not seen this file.
		}
		p.sources[name] = strings.Split(string(text), "\n")
		ast.Inspect(file, func(syntax ast.Node) bool {
			if why := p.objection(file, syntax); why != "" && refusal == nil {
				line := places.Position(syntax.Pos()).Line
				at := fmt.Sprint(name, ":", line)
				refusal = Fields{"error": fmt.Sprintf("%s\n  %s  %s", why, at, strings.TrimSpace(p.sources[name][line-1])), "at": at}
			}
			function, isFunction := syntax.(*ast.FuncDecl)
			return !isFunction || function.Recv != nil || function.Name.Name != "main" && function.Name.Name != "init"
		})
		if p.printed == nil && regexp.MustCompile(`\.Print|\.Stdout`).Match(text) {
			p.captureOutput()
		}
	}
	return refusal
}

func (p *pessimistLibrary) objection(file *ast.File, syntax ast.Node) string {
	var changed []ast.Expr
	switch it := syntax.(type) {
	case *ast.GoStmt:
		return "goroutines run in a different order each time, so nobody could repeat a run: use SetTimer(timer, after)"
	case *ast.SelectorExpr:
		if from, isName := it.X.(*ast.Ident); isName && from.Obj == nil {
			name := from.Name + "." + it.Sel.Name
			if strings.Contains(" time.Now time.Since time.Until time.Sleep time.After time.AfterFunc time.Tick time.NewTimer time.NewTicker ", " "+name+" ") {
				return name + " differs each time, so nobody could repeat a run: use Now() or SetTimer(timer, after)"
			} else if from.Name == "rand" && !strings.HasPrefix(name, "rand.New") && name != "rand.Rand" {
				return name + " differs each time, so nobody could repeat a run: use Choose(items)"
			}
		}
	case *ast.AssignStmt:
		changed = it.Lhs
	case *ast.IncDecStmt:
		changed = []ast.Expr{it.X}
	}
	for _, target := range changed {
		var first *ast.Ident
		ast.Inspect(target, func(part ast.Node) bool {
			if first == nil {
				first, _ = part.(*ast.Ident)
			}
			return first == nil
		})
		if first != nil && first.Obj != nil && first.Obj == file.Scope.Lookup(first.Name) {
			return "this line changes the global variable " + first.Name + ", which all nodes share and no crash resets: use a field of the node"
		}
	}
	return ""
}

// captureOutput replaces standard output with a pipe. A zero byte in it marks the place of an effect.
func (p *pessimistLibrary) captureOutput() {
	reader, writer, err := os.Pipe()
	p.require(err == nil, "printed lines cannot be collected: %v", err)
	os.Stdout, p.printed = writer, make(chan string, 1)
	go func() {
		for output := bufio.NewReader(reader); ; {
			text, _ := output.ReadString(0)
			p.printed <- text
		}
	}()
}
