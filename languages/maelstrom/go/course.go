// The checks of 6.5840's testers, in the editions of 2021, 2023 and 2025, that our delays alone can make fail. No other failure is excused.

package main

import (
	"go/ast"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A courseCheck names the failures of some functions. Files and functions are separated by spaces.
type courseCheck struct {
	files     string
	functions string
	// condition is a part of the text of the if, or of the case of a select, that leads to the failure. Empty for the function's own body.
	condition string
	hook      string
}

// The hooks of _added/runtime/tests.go.
const (
	overLimit     = "PessimistOverLimit"
	expectsLeader = "PessimistExpectsLeader"
	timedOut      = "PessimistTimedOut"
)

const (
	configs     = "raft/config.go kvraft/config.go shardctrler/config.go shardkv/config.go tester1/config.go"
	raftHelpers = "raft/config.go raft1/test.go"
	raftTests   = "raft/test_test.go raft1/raft_test.go"
	kvTests     = "kvraft/test_test.go kvraft1/kvraft_test.go"
	rsmTests    = "rsm/rsm_test.go"
	shardTests  = "shardkv1/shardkv_test.go"
	timeout     = "time.After("
)

var courseChecks = []courseCheck{
	{configs, "checkTimeout CheckTimeout", "time.Since(", overLimit},
	{raftTests, "TestCount", "total1 >", overLimit},
	{raftTests, "TestCount", "total3-total2 >", overLimit},
	{raftTests, "TestRPCBytes", "got >", overLimit},
	{raftTests, "snapcommon", "LogSize() >=", overLimit},
	{"kvsrv1/kvsrv_test.go", "TestMemPutManyClientsReliable", "m1 >", overLimit},
	{rsmTests, "TestSnapshot", "sz >", overLimit},
	{kvTests, "GenericTest TestSnapshotRPC TestSnapshotSize", "sz >", overLimit},
	{kvTests, "GenericTestSpeed", "dur >", overLimit},
	{"shardkv/config.go", "checklogs", "raft >", overLimit},
	{"shardkv/test_test.go", "TestChallenge1Delete", "total >", overLimit},
	{shardTests, "TestDeleteBasic", "sz1+sz2 >", overLimit},
	{shardTests, "TestProgressJoin", "cnt <", overLimit},

	{raftHelpers, "checkNoLeader", "is_leader", expectsLeader},
	{raftHelpers, "checkTerms", "term != xterm", expectsLeader},
	{raftHelpers, "one", "retry", expectsLeader},
	{raftTests, "TestBasicAgree TestRPCBytes", "xindex != index", expectsLeader},
	{raftTests, "TestConcurrentStarts TestCount", "!success", expectsLeader},
	{raftTests, "TestCount", "starti+i != index1", expectsLeader},
	{raftTests, "TestFailNoAgree TestFollowerFailure", "ok != true", expectsLeader},
	{raftTests, "TestFailNoAgree TestFollowerFailure", "index != ", expectsLeader},
	{raftTests, "TestFailNoAgree", "ok2 == false", expectsLeader},
	{raftTests, "TestFailNoAgree", "index2 < 2", expectsLeader},
	{rsmTests, "TestBasic TestRestartReplay TestRestartSubmit", "r.N !=", expectsLeader},
	// A new leader cannot tell the others what is committed until it gets a command, and this check sends none.
	{"rsm/test.go", "checkCounter", "", expectsLeader},

	{kvTests, "TestOnePartition", timeout, timedOut},
	{rsmTests, "TestLeaderPartition TestRestartSubmit TestShutdown", timeout, timedOut},
	{shardTests, "TestJoinLeave TestProgressJoin TestProgressShutdown", timeout, timedOut},
}

// partOfLab matches the end of a test's name that differs between editions, such as 2B or 3B.
var partOfLab = regexp.MustCompile(`\d[A-D]$`)

// failingCall matches the beginning of a statement that fails a test.
var failingCall = regexp.MustCompile(`^[\w.()]+\.(Fatal|Error)(f|ln)?\(`)

// hookCourse marks the failures that the table lists for a file, and the creation of a tester of the course.
func (s *source) hookCourse(path string) {
	file := filepath.Base(filepath.Dir(path)) + "/" + filepath.Base(path)

	if hasWord(configs, file) {
		s.apply(rule{text: "hook.PessimistIsCourse()"}, "make_config")
		s.apply(rule{text: "hook.PessimistIsCourse()"}, "MakeConfig")
	}

	for _, declaration := range s.syntax.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || function.Body == nil {
			continue
		}

		name := partOfLab.ReplaceAllString(function.Name.Name, "")
		for _, row := range courseChecks {
			if hasWord(row.files, file) && hasWord(row.functions, name) {
				s.markCheck(function.Body, row)
			}
		}
	}
}

func (s *source) markCheck(body *ast.BlockStmt, row courseCheck) {
	if row.condition == "" {
		s.markFailures(body.List, row.hook)
		return
	}

	ast.Inspect(body, func(node ast.Node) bool {
		switch branch := node.(type) {
		case *ast.IfStmt:
			if strings.Contains(s.textOf(branch.Cond), row.condition) {
				s.markFailures(branch.Body.List, row.hook)
			}
		case *ast.CommClause:
			if branch.Comm != nil && strings.Contains(s.textOf(branch.Comm), row.condition) {
				s.markFailures(branch.Body, row.hook)
			}
		}
		return true
	})
}

// markFailures calls a hook before each of these statements that fails the test.
func (s *source) markFailures(statements []ast.Stmt, hook string) {
	for _, statement := range statements {
		if failingCall.MatchString(s.textOf(statement)) {
			s.callHook(statement.Pos(), hook)
		}
	}
}

func hasWord(words, word string) bool { return slices.Contains(strings.Fields(words), word) }
