//go:build squall && go1.21

package sim

import (
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// lengthPrefix begins the description of a slice.
const lengthPrefix = "length "

// Assignment is a write to one of Raft's variables. docs/reference/lockstep.md lists them.
type Assignment struct {
	Variable string
	Name     string // As the code calls it.
	Peer     string // Empty unless the variable has one value for each peer.
	Old      Assignee
	New      any
}

// Assignee describes a variable before an assignment, which may overwrite the elements of a slice.
type Assignee struct {
	callers [4]uintptr
	text    string
	ending  int64
}

// Before describes the value. The assignment belongs to the function that is skip levels above the caller.
func Before(value any, skip int) Assignee {
	a := Assignee{text: describeValue(value), ending: endingOf(value)}
	runtime.Callers(skip+2, a.callers[:])
	return a
}

// endingOf mixes the numbers in the last element of a slice. Two logs of one length differ in its term.
func endingOf(value any) (mixed int64) {
	v := reflect.ValueOf(value)
	if v.Kind() != reflect.Slice || v.Len() == 0 {
		return 0
	}
	last := reflect.Indirect(v.Index(v.Len() - 1))
	for i := 0; last.Kind() == reflect.Struct && i < last.NumField(); i++ {
		if field := last.Field(i); field.CanInt() {
			mixed = mixed*1_000_003 + field.Int()
		} else if field.CanUint() {
			mixed = mixed*1_000_003 + int64(field.Uint())
		}
	}
	return mixed
}

// assignmentSite tells apart the assignments of which a report needs the latest.
type assignmentSite struct {
	callers    [4]uintptr
	name, peer string
	changed    bool
	lowered    bool
}

type assigned struct {
	assignmentSite
	variable, old, new string
	step               uint64
	saved              bool
}

// assignments is a slice, because a new map would draw from the node's random numbers, and the replay
// would then differ from the run.
type assignments struct {
	latest []assigned // The most recent is last.
	step   uint64     // Within this life, from 1.
}

// Assigned records the assignment for the report. Call it only if SQUALL_INSPECT is set.
func (n *Node) Assigned(a Assignment) {
	old, now := a.Old.text, describeValue(a.New)
	if old == now && reflect.ValueOf(a.New).Kind() == reflect.Slice && (a.Variable != "log" || a.Old.ending != endingOf(a.New)) {
		old, now = "", "" // The length does not show this change.
	}
	from, fromErr := strconv.ParseInt(strings.TrimPrefix(old, lengthPrefix), 10, 64)
	to, toErr := strconv.ParseInt(strings.TrimPrefix(now, lengthPrefix), 10, 64)
	site := assignmentSite{callers: a.Old.callers, name: a.Name, peer: a.Peer, changed: old != now || now == "",
		lowered: fromErr == nil && toErr == nil && to < from}
	others := slices.DeleteFunc(n.assignments.latest, func(each assigned) bool { return each.assignmentSite == site })
	n.assignments.latest = append(others, assigned{site, a.Variable, old, now, n.assignments.step, false})
}

// Plain returns the number within a type of sync/atomic, or else the value itself.
func Plain(value any) reflect.Value {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Struct && v.Type().PkgPath() == "sync/atomic" {
		return v.FieldByName("v")
	}
	return v
}

// describeValue calls no method of the value, which could have effects.
func describeValue(value any) string {
	switch v := Plain(value); {
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.Kind() == reflect.Bool:
		return strconv.FormatBool(v.Bool())
	case v.Kind() == reflect.String:
		return strconv.Quote(v.String())
	case v.Kind() == reflect.Slice:
		return lengthPrefix + strconv.Itoa(v.Len())
	}
	return ""
}

// MarkSaved notes that a restart would lose no assignment so far. Save calls it.
func (n *Node) MarkSaved() {
	for i := range n.assignments.latest {
		n.assignments.latest[i].saved = true
	}
}

func (n *Node) reportAssignments() {
	for _, each := range n.assignments.latest {
		stack := ""
		for _, pc := range each.callers {
			stack += frameAt(pc)
		}
		n.Body("squall", "assignment").Text("variable", each.variable).Text("name", each.name).Text("peer", each.peer).
			Text("old", each.old).Text("new", each.new).Uint("step", each.step).Bool("saved", each.saved).
			Text("stack", stack).Send()
	}
}
