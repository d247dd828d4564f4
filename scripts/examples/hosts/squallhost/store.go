package squallhost

import (
	"encoding/binary"
	"fmt"
	"strconv"
)

// StoreWorkloads are the workloads that a Store serves, for Hello.
var StoreWorkloads = []string{"lin-kv", "register", "append", "set", "counter"}

// Store is the state machine of all StoreWorkloads, and starts as its zero value. Keys and values
// are JSON texts, which Squall writes in only one way.
type Store struct {
	Hash   uint64 // Of all entries that Digest has seen.
	values map[string]string
	keys   []string // In order of creation, because snapshots must not depend on a map's order.
}

// Response is the type and the other members of a reply.
type Response struct{ kind, members string }

func failure(code int, text string) Response {
	return Response{"error", fmt.Sprintf(`,"code":%d,"text":%q`, code, text)}
}

// All errors except Indefinite promise that the request never takes effect.
var (
	Unsupported = failure(10, "not supported")
	Unavailable = failure(11, "not serving as the leader")
	Indefinite  = failure(13, "the outcome is unknown")
	MissingKey  = failure(20, "no such key")
	Mismatch    = failure(22, "the value differs")
)

// Done acknowledges a request of this type, such as "write".
func Done(kind string) Response { return Response{kind: kind + "_ok"} }

// Value answers a read with a JSON text.
func Value(text string) Response { return Response{"read_ok", `,"value":` + text} }

// Respond answers a client.
func (e *Env) Respond(to Request, r Response) { e.Reply(to, r.kind, r.members) }

// Mutates tells whether requests of this type change a Store, and so must go through the log.
func Mutates(kind string) bool {
	return kind == "write" || kind == "cas" || kind == "append" || kind == "add"
}

// Read answers a read. The key is its JSON text: string(body.Get("key")).
func (s *Store) Read(key string) Response {
	value, found := s.values[key]
	if !found {
		return MissingKey
	}
	return Value(value)
}

// Execute carries out the body of a client's request, which may also be a read.
func (s *Store) Execute(command JSON) Response {
	kind, key := command.Get("type").Text(), string(command.Get("key"))
	value, found := s.values[key]
	switch kind {
	case "read":
		return s.Read(key)
	case "write":
		value = string(command.Get("value"))
	case "cas":
		if !found && !command.Get("create_if_not_exists").Bool() {
			return MissingKey
		}
		if found && value != string(command.Get("from")) {
			return Mismatch
		}
		value = string(command.Get("to"))
	case "append":
		value = withElement(value, command.Get("element"))
	case "add":
		if delta := command.Get("delta"); delta != nil {
			value = strconv.FormatInt(JSON(value).Int()+delta.Int(), 10)
		} else if element := command.Get("element"); !hasElement(value, element) {
			value = withElement(value, element)
		}
	default:
		return Unsupported
	}
	s.Set(key, value)
	return Done(kind)
}

// Get returns the value of a key, or "".
func (s *Store) Get(key string) string { return s.values[key] }

// Set stores a value. Under keys that are not JSON, a host can add its own state to the snapshots.
func (s *Store) Set(key, value string) {
	if s.values == nil {
		s.values = map[string]string{}
	}
	if _, found := s.values[key]; !found {
		s.keys = append(s.keys, key)
	}
	s.values[key] = value
}

func withElement(array string, element JSON) string {
	if array == "" {
		return "[" + string(element) + "]"
	}
	return array[:len(array)-1] + "," + string(element) + "]"
}

func hasElement(array string, element JSON) (found bool) {
	JSON(array).Each(func(_, value JSON) bool {
		found = string(value) == string(element)
		return !found
	})
	return found
}

// Digest continues Hash with an applied entry of any type, in the manner of FNV-1a, and returns it.
func (s *Store) Digest(term uint64, data []byte) uint64 {
	const prime = 0x100000001b3
	s.Hash = (s.Hash ^ term) * prime
	for _, b := range data {
		s.Hash = (s.Hash ^ uint64(b)) * prime
	}
	return s.Hash
}

// Encode returns a snapshot, which includes Hash.
func (s *Store) Encode() []byte {
	data := binary.LittleEndian.AppendUint64(nil, s.Hash)
	for _, key := range s.keys {
		data = AppendField(AppendField(data, key), s.values[key])
	}
	return data
}

// DecodeStore reads a snapshot. No data give an empty store.
func DecodeStore(data []byte) (s Store) {
	if len(data) > 0 {
		s.Hash, data = binary.LittleEndian.Uint64(data), data[8:]
	}
	for len(data) > 0 {
		key := string(TakeField(&data))
		s.Set(key, string(TakeField(&data)))
	}
	return s
}
