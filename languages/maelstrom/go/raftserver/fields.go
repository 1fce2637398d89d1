// The private fields of a Raft, for the picture. They are found by their names and types, so all of this is a guess.

package main

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
)

// shownEntries is the maximum number of entries whose terms are reported.
const shownEntries = 20

// deepest is the maximum number of structs around a field.
const deepest = 3

// A fieldPath has the numbers of the fields that lead to a value.
type fieldPath []int

// The paths from the Raft, and those from one of its entries. A path is nil if nothing was found.
var (
	rolePath, votePath, commitPath, logPath fieldPath
	termPath, indexPath, commandPath        fieldPath
)

// followerRole is the value of the role when Make returns.
var followerRole string

// findFields looks for the fields, before the server has done anything.
func findFields() {
	named := func(pattern string) func(reflect.StructField) bool {
		names := regexp.MustCompile("(?i)^(" + pattern + ")$")
		return func(field reflect.StructField) bool {
			return isPlain(field.Type) && names.MatchString(strings.ReplaceAll(field.Name, "_", ""))
		}
	}
	root := reflect.TypeOf(server)
	rolePath = findField(root, named("(cur|current|my|server|raft|node|peer)?(role|state|status|identity|mode)"))
	votePath = findField(root, named("voted?(for|to)?"))
	commitPath = findField(root, named("(last)?commit(t?ed)?(index|idx|id)?"))
	logPath = findField(root, func(field reflect.StructField) bool {
		isQueue := strings.HasSuffix(field.Type.String(), "ApplyMsg") && !strings.HasPrefix(strings.ToLower(field.Name), "log")
		if field.Type.Kind() != reflect.Slice || isQueue {
			return false
		}
		entry := field.Type.Elem()
		termPath = findField(entry, named("(log|entry|command|leader|cur|current|received?)?term.*"))
		indexPath = findField(entry, named("(log|entry|command)?(index|idx)"))
		commandPath = findField(entry, func(part reflect.StructField) bool { return part.Type.Kind() == reflect.Interface })
		return termPath != nil && commandPath != nil
	})
	followerRole = plainText(follow(reflect.ValueOf(server), rolePath))
}

// isPlain returns whether a type is a number or a text, or a pointer to one, or an atomic number.
func isPlain(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return reflect.Int <= t.Kind() && t.Kind() <= reflect.Uint64 || t.Kind() == reflect.String || t.PkgPath() == "sync/atomic"
}

// findField returns the path to the outermost field that is wanted, through the student's own structs.
func findField(root reflect.Type, isWanted func(reflect.StructField) bool) fieldPath {
	type part struct {
		of   reflect.Type
		path fieldPath
	}
	own := reflect.Indirect(reflect.ValueOf(server)).Type().PkgPath()
	for parts := []part{{of: root}}; len(parts) > 0; parts = parts[1:] {
		t, path := parts[0].of, parts[0].path
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() != reflect.Struct || len(path) == deepest || t.Name() != "" && !strings.HasPrefix(t.PkgPath(), own) {
			continue
		}
		for i := 0; i < t.NumField(); i++ {
			longer := append(path[:len(path):len(path)], i)
			if isWanted(t.Field(i)) {
				return longer
			}
			parts = append(parts, part{t.Field(i).Type, longer})
		}
	}
	return nil
}

// follow returns the value at the end of a path. It is invalid if there is none.
func follow(value reflect.Value, path fieldPath) reflect.Value {
	if path == nil {
		return reflect.Value{}
	}
	for _, field := range path {
		if value = reflect.Indirect(value); !value.IsValid() {
			break
		}
		value = value.Field(field)
	}
	if value = reflect.Indirect(value); value.Kind() == reflect.Struct {
		value = value.FieldByName("v") // the content of an atomic value
	}
	if value.Kind() == reflect.Interface {
		return value.Elem()
	}
	return value
}

// number returns -1 for a value that is no number.
func number(value reflect.Value) int {
	switch {
	case value.CanInt():
		return int(value.Int())
	case value.CanUint():
		return int(value.Uint())
	}
	return -1
}

// plainText formats a number or a text without calling a method of the student's.
func plainText(value reflect.Value) string {
	if value.Kind() == reflect.String {
		return value.String()
	}
	return fmt.Sprint(number(value))
}

// readFields returns `CANDIDATE VOTE COMMITTED SNAPSHOT LAST TERMS..`. A number is -1 if it is not known.
func readFields() string {
	root := reflect.ValueOf(server)
	vote := number(follow(root, votePath))
	isCandidate := plainText(follow(root, rolePath)) != followerRole
	if rolePath == nil {
		isCandidate = vote == ownIndex && asksForVotes.Load()
	}
	last, terms := readLog(follow(root, logPath))
	return fmt.Sprint(isCandidate, vote, number(follow(root, commitPath)), savedStore.Index, last, terms)
}

// readLog returns the last index, and the terms of the last entries after the snapshot.
func readLog(log reflect.Value) (last int, terms string) {
	if !log.IsValid() {
		return -1, ""
	}
	length := log.Len()
	last = savedStore.Index + length
	if length > 0 {
		// Most logs begin with a placeholder, or with the last entry of the snapshot.
		first := follow(log.Index(0), commandPath)
		if first.Kind() != reflect.String || first.String() == "" || first.String() == savedStore.Command {
			last--
		}
		if index := number(follow(log.Index(length-1), indexPath)); index > 0 {
			last = index
		}
	}
	for back := 0; back < length && back < shownEntries && last-back > savedStore.Index; back++ {
		terms = fmt.Sprint(" ", number(follow(log.Index(length-1-back), termPath)), terms)
	}
	return last, terms
}
