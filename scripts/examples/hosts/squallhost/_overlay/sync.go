// build-go adds this file to package sync. It makes locks scheduling points, and gives each node its
// own content of every Pool. go_overlay.py gives the original methods the prefix "real".

package sync

import (
	"internal/runtime/sys"
	"runtime"
	"unsafe"
)

func (m *Mutex) Lock() {
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
	if runtime.SimInspects {
		runtime.SimAcquire(unsafe.Pointer(m), false, sys.GetCallerPC(), m.realLock)
		return
	}
	m.realLock()
}

func (m *Mutex) Unlock() {
	if runtime.SimInspects {
		runtime.SimRelease(unsafe.Pointer(m), false)
	}
	m.realUnlock()
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
}

func (m *RWMutex) Lock() {
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
	if runtime.SimInspects {
		runtime.SimAcquire(unsafe.Pointer(m), true, sys.GetCallerPC(), m.realLock)
		return
	}
	m.realLock()
}

func (m *RWMutex) Unlock() {
	if runtime.SimInspects {
		runtime.SimRelease(unsafe.Pointer(m), true)
	}
	m.realUnlock()
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
}

func (m *RWMutex) RLock() {
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
	if runtime.SimInspects {
		runtime.SimAcquire(unsafe.Pointer(m), true, sys.GetCallerPC(), m.realRLock)
		return
	}
	m.realRLock()
}

func (m *RWMutex) RUnlock() {
	if runtime.SimInspects {
		runtime.SimRelease(unsafe.Pointer(m), true)
	}
	m.realRUnlock()
	runtime.SimLockPoint(unsafe.Pointer(m), sys.GetCallerPC())
}

// simItems returns the current node's items, or nil outside of nodes.
func (p *Pool) simItems() *[]any {
	local := runtime.SimLocal(unsafe.Pointer(p))
	if local == nil {
		return nil
	}
	if *local == nil {
		*local = new([]any)
	}
	return (*local).(*[]any)
}

func (p *Pool) Put(item any) {
	if items := p.simItems(); items == nil {
		p.realPut(item)
	} else if item != nil && len(*items) < 64 {
		*items = append(*items, item)
	}
}

func (p *Pool) Get() (item any) {
	switch items := p.simItems(); {
	case items == nil:
		item = p.realGet()
	case len(*items) > 0:
		last := len(*items) - 1
		item, *items = (*items)[last], (*items)[:last]
	case p.New != nil:
		item = p.New()
	}
	return item
}
