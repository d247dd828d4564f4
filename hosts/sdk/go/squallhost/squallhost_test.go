package squallhost

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"runtime"
	"strings"
	"testing"
)

func expect(t *testing.T, got any, want string) {
	t.Helper()
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func newEnv() *Env { return &Env{Name: "n1", host: &host{}} }

func TestEachReadsAnyLayout(t *testing.T) {
	for text, want := range map[string]string{
		``: ``, `7`: ``, `"[1]"`: ``, `{}`: ``, ` [ ] `: ``,
		`[1,[2,3],null]`: `=1;=[2,3];=null;`,
		"\t{ \"a\" : -1 ,\"b\":{ \"c\":\"}\" } }\r": `a=-1;b={ "c":"}" };`,
		`{"a\"":"\\","":"é, \":"}`:                  `a\"="\\";="é, \":";`,
	} {
		got := ""
		JSON(text).Each(func(name, value JSON) bool {
			got += fmt.Sprintf("%s=%s;", name, value)
			return true
		})
		expect(t, got, want)
	}
}

func TestLinesAreReadInAnyOrder(t *testing.T) {
	h := host{names: map[string]string{}}
	for _, line := range []string{
		`{"src":"n1","dest":"n2","conn":"c","body":{"type":"t","in":{}}}`,
		`{"src":"n1","dest":"n2","body":{"type":"t","in":{}},"conn":"c"}`,
		`{"dest":"n2", "conn":"c", "src":"n1", "body":{"type":"t","in":{}}}`,
	} {
		m, dest := h.parse(JSON(line))
		expect(t, []string{m.Src, dest, m.Conn, m.Type, string(m.Body)}, `[n1 n2 c t {"type":"t","in":{}}]`)
	}
	start := readStart(JSON(`{"life":2,"settings":{"a":1},"files":{"\u00e9\"":"AP8="}}`))
	expect(t, []any{start.Life, string(start.Settings), start.Files}, `[2 {"a":1} map[é":[0 255]]]`)
}

func TestHelloDeclaresOnlyWhatIsSet(t *testing.T) {
	for want, hello := range map[string]Hello{
		``:                            {},
		`,"reuses_ids":true`:          {ReusesIDs: true},
		`,"restores":true`:            {Restores: true},
		`,"variants":{"no_log":true}`: {Variants: map[string]any{"no_log": true}},
		`,"limits":{"log_in_memory":true,"minority_restarts":true,"recovers_within_ms":5000}`: {
			Limits: &Limits{LogInMemory: true, MinorityRestarts: true, RecoversWithinMs: 5000}},
	} {
		h := host{hello: hello, names: map[string]string{}}
		h.handle(JSON(`{"src":"squall","dest":"host","body":{"type":"hello","version":1}}`))
		expect(t, string(JSON(h.out).Get("body")), `{"type":"hello_ok","version":1`+want+`}`)
	}
}

func TestInterleavedBodiesStayWhole(t *testing.T) {
	env := newEnv()
	outer := env.BodyOn("n1.1.1", "n2", "outer").Open("in").Text("text", "\"\n\xff")
	env.Body("n2", "inner").Send()
	outer.Close().Int("low", -3).Base64("data", []byte{0, 255}).Send()

	lines := strings.Fields(string(env.host.out))
	body := JSON(lines[1]).Get("body")
	expect(t, []any{len(lines), json.Valid([]byte(lines[1])), body.Get("low").Int(), body.Get("data").Base64()},
		"[2 true -3 [0 255]]")
}

func TestLogEndsBeforeAnyDamage(t *testing.T) {
	whole := framed([][]byte{[]byte("one"), {}, []byte("three")})
	recovered := func(data []byte) string {
		_, records := OpenLog(newEnv(), map[string][]byte{"log": data}, "log")
		return fmt.Sprintf("%q", records)
	}
	expect(t, recovered(whole), `["one" "" "three"]`)
	for at := 2*headerSize + len("one"); at < len(whole); at++ {
		flipped := append([]byte(nil), whole...)
		flipped[at] ^= 0x80
		for _, data := range [][]byte{whole[:at], append(whole[:at:at], make([]byte, 32)...), flipped} {
			expect(t, recovered(data), `["one" ""]`)
		}
	}
}

func TestStoreSurvivesSnapshots(t *testing.T) {
	var store Store
	for _, step := range [][2]string{
		{`{"type":"cas","key":1,"from":1,"to":2}`, fmt.Sprint(MissingKey)},
		{`{"type":"add","key":1,"delta":-2}`, `{add_ok }`},
		{`{"type":"cas","key":1,"from":1,"to":2}`, fmt.Sprint(Mismatch)},
		{`{"type":"txn","key":1}`, fmt.Sprint(Unsupported)},
		{`{"type":"read","key":1}`, `{read_ok ,"value":-2}`},
	} {
		expect(t, store.Execute(JSON(step[0])), step[1])
		hash := store.Digest(1, []byte(step[0]))
		store = DecodeStore(store.Encode())
		expect(t, store.Hash, fmt.Sprint(hash))
	}
}

func TestTracerMergesOnlyNeighboursAndKeepsTheOrder(t *testing.T) {
	env := newEnv()
	tracer := NewTracer(env)
	for _, index := range []uint64{1, 2, 4} {
		tracer.Role("leader", 3, 1)
		tracer.Apply(Position{3, index}, index)
	}
	env.Sync("log")

	var events []string
	for _, line := range strings.Fields(string(env.host.out)) {
		body := JSON(line).Get("body")
		events = append(events, body.Get("type").Text()+string(body.Get("first"))+string(body.Get("terms")))
	}
	expect(t, events, "[role apply1[3,3] apply4[3] sync]")
}

func TestAPanicNamesTheLineThatCausedIt(t *testing.T) {
	var absent map[int]int
	_, _, line, _ := runtime.Caller(0)
	for offset, fail := range []func(){
		func() { panic("direct") },
		func() { log.New(io.Discard, "", 0).Panicf("logged") },
		func() { absent[0] = 0 },
	} {
		func() {
			defer func() {
				_ = recover()
				expect(t, PanicPlace(), fmt.Sprintf(", at squallhost_test.go:%d", line+2+offset))
			}()
			fail()
		}()
	}
	expect(t, PanicPlace(), "")
}
