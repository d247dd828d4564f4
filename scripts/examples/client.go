// A client program for Squall (docs/reference/client-programs.md) in Go: asks a store that has values at /KEY.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"
)

type request struct {
	ID        uint64
	Op        string
	Address   string
	Key       string
	Value     any
	TimeoutMs int `json:"timeout_ms"`
}

type answer map[string]any

func ask(asked request) answer {
	method, body := "GET", ""
	if asked.Op == "write" {
		method, body = "PUT", fmt.Sprint(asked.Value)
	}
	// A kept connection may die with a request that Go would then send again.
	client := http.Client{
		Timeout:   time.Duration(asked.TimeoutMs) * time.Millisecond,
		Transport: &http.Transport{DisableKeepAlives: true},
	}
	message, _ := http.NewRequest(method, "http://"+asked.Address+"/"+asked.Key, strings.NewReader(body))
	response, err := client.Do(message)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return answer{"type": "elsewhere", "error": "refused"} // Nothing was sent.
	}
	if err != nil {
		return answer{"type": "info", "error": err.Error()}
	}
	defer response.Body.Close()
	value, err := io.ReadAll(response.Body)
	if err != nil || (response.StatusCode != 200 && response.StatusCode != 404) {
		return answer{"type": "info", "error": response.Status}
	}
	if asked.Op == "write" || response.StatusCode == 404 {
		return answer{"type": "ok", "value": nil}
	}
	return answer{"type": "ok", "value": string(value)}
}

func main() {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		var asked request
		if err := json.Unmarshal(lines.Bytes(), &asked); err != nil {
			panic(err)
		}
		said := answer{"type": "ok", "ops": []string{"read", "write"}}
		if asked.Op != "hello" {
			said = ask(asked)
		}
		said["id"] = asked.ID
		line, _ := json.Marshal(said)
		fmt.Println(string(line))
	}
}
