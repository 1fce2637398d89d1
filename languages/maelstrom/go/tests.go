// The changes to the copies of a module's files, for its own tests.

package main

import (
	"go/ast"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// courseFiles matches the files of 6.5840's tester that do not import the package testing.
var courseFiles = regexp.MustCompile(`/(labrpc|labgob|tester1|kvtest1|porcupine|models1?)/[^/]*$|/(raft1|rsm)/server\.go$`)

// testFiles returns the changed files for the tests in a folder, and the paths of the files that are no part of the tester.
func testFiles(folder string) (files map[string]string, students []string) {
	files = map[string]string{}
	for _, file := range moduleFiles(folder) {
		s := readSource(file)
		isTest := strings.HasSuffix(file, "_test.go")
		if isTest || s.imports("testing") || courseFiles.MatchString(file) {
			s.hookTester()
			s.hookCourse(file)
		} else {
			students = append(students, file)
			s.apply(rule{text: "defer hook.PessimistKilled()"}, "Raft.Kill")
			s.hookWrites()
		}
		s.hookLoops(isTest)
		files[file] = s.patched()
	}
	return files, students
}

// moduleFiles returns the files of the folder's module that its tests need.
func moduleFiles(folder string) (files []string) {
	for _, found := range listPackages(folder, "-test") {
		for _, name := range found.GoFiles {
			// The function main of the tests is in Go's cache.
			if found.Module.Main && !filepath.IsAbs(name) {
				files = append(files, filepath.Join(found.Dir, name))
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

func (s *source) imports(pkg string) bool {
	return slices.ContainsFunc(s.syntax.Imports, func(it *ast.ImportSpec) bool { return it.Path.Value == `"`+pkg+`"` })
}

// hookLoops lets time pass in loops that may only poll, and notes the progress of a test's loops that count.
func (s *source) hookLoops(isTest bool) {
	ast.Inspect(s.syntax, func(node ast.Node) bool {
		switch loop := node.(type) {
		case *ast.ForStmt:
			if loop.Cond == nil || loop.Post == nil {
				s.callHook(loop.Body.Lbrace+1, "PessimistPolls")
			} else if isTest {
				s.callHook(loop.Body.Lbrace+1, "PessimistProgress")
			}
		case *ast.RangeStmt:
			if isTest {
				s.callHook(loop.Body.Lbrace+1, "PessimistProgress")
			}
		}
		return true
	})
}

// hookTester gives replies their latency, and marks the failures after a timeout.
func (s *source) hookTester() {
	s.apply(rule{text: "defer hook.PessimistReply()"}, "ClientEnd.Call")
	if s.syntax.Name.Name == "labrpc" {
		s.apply(rule{text: "hook.PessimistCalls($1)"}, "ClientEnd.Call")
		s.apply(rule{text: "hook.PessimistReliable($1)"}, "Network.Reliable")
	}
	if s.imports("fmt") {
		s.apply(rule{text: failsWithFormat}, "Config.Fatalf") // since 2025
	}

	ast.Inspect(s.syntax, func(node ast.Node) bool {
		switch branch := node.(type) {
		case *ast.FuncLit:
			// Porcupine's search has a timeout, and calls the tester's model. An overlay cannot change the loops of another module.
			s.callHook(branch.Body.Lbrace+1, "PessimistPolls")
		case *ast.CommClause:
			if branch.Comm != nil && strings.Contains(s.textOf(branch.Comm), timeout) {
				s.markFailures(branch.Body, "PessimistShowsWaits")
			}
		}
		return true
	})
}
