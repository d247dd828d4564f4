package squallhost

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"strings"
)

// DescribePanic returns the message for a panic that the caller is recovering from. Errors of the
// runtime look alike, so they get the name of the function that failed.
func DescribePanic(cause any) string {
	if _, generic := cause.(runtime.Error); generic {
		if frame, found := panicFrame(func(name string) bool { return strings.HasPrefix(name, "runtime.") }); found {
			return fmt.Sprintf("%v in %s", cause, frame.Function)
		}
	}
	return fmt.Sprint(cause)
}

// PanicPlace returns ", at FILE:LINE" for a panic that the caller is recovering from, or else nothing.
// Squall groups crashes by it, so it passes over functions that panic on behalf of their callers.
func PanicPlace() string {
	helpers := regexp.MustCompile(`^(runtime|sync|log)\.|^internal/|\.(Panic(f|ln)?|must|checked\[.*)$`)
	if frame, found := panicFrame(helpers.MatchString); found {
		return fmt.Sprintf(", at %s:%d", path.Base(frame.File), frame.Line)
	}
	return ""
}

// panicFrame returns the innermost call that led to the current panic, among the functions not skipped.
func panicFrame(skip func(function string) bool) (runtime.Frame, bool) {
	callers := make([]uintptr, 32)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	panicked := false
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		if panicked && !skip(frame.Function) {
			return frame, true
		}
		// The deterministic runtime also reports the misuse of a lock as a panic.
		panicked = panicked || frame.Function == "runtime.gopanic" || frame.Function == "runtime.simFail"
	}
	return runtime.Frame{}, false
}
