// Throughput of an etcd cluster, measured as raft_node_bench measures ours: closed-loop clients, each with a connection
// and a key of its own. Prints operations per second.
//
//	etcd_bench ENDPOINT CLIENTS SECONDS READS-IN-PERCENT VALUE-BYTES
//	etcd_bench ENDPOINT MEGABYTES    only fills the store, as raft_node_bench does before it measures
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// The number in this place of the command line.
func argument(position int) int {
	number, err := strconv.Atoi(os.Args[position])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(64)
	}
	return number
}

// Connects and writes the key once, so that the measurement excludes the handshake and reads return a value.
func connect(endpoint string, key string, value string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: 5 * time.Second})
	if err == nil {
		_, err = client.Put(context.Background(), key, value)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return client
}

// Works until the time is over, and says how many operations were done.
func work(client *clientv3.Client, key string, reads int, value string, end time.Time) (int, error) {
	var err error
	done := 0
	for time.Now().Before(end) {
		if done%100 < reads {
			_, err = client.Get(context.Background(), key)
		} else {
			_, err = client.Put(context.Background(), key, value)
		}
		if err != nil {
			return done, err
		}
		done++
	}
	return done, nil
}

// Fills the store with values that the measurement does not touch.
func fill(endpoint string, megabytes int) {
	value := strings.Repeat("s", 100000)
	client := connect(endpoint, "k", "v")
	for i := 0; i < megabytes*10; i++ {
		if _, err := client.Put(context.Background(), fmt.Sprintf("stored%d", i), value); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
}

func main() {
	if len(os.Args) == 3 {
		fill(os.Args[1], argument(2))
		return
	}
	if len(os.Args) != 6 {
		fmt.Fprintln(os.Stderr, "etcd_bench ENDPOINT CLIENTS SECONDS READS-IN-PERCENT VALUE-BYTES, or etcd_bench ENDPOINT MEGABYTES")
		os.Exit(64)
	}
	clients, seconds, reads := argument(2), argument(3), argument(4)
	value := strings.Repeat("v", argument(5))
	keys := make([]string, clients)
	connections := make([]*clientv3.Client, clients)
	for number := range connections {
		keys[number] = fmt.Sprintf("k%d", number)
		connections[number] = connect(os.Args[1], keys[number], value)
	}
	begin := time.Now()
	end := begin.Add(time.Duration(seconds) * time.Second)
	var all sync.WaitGroup
	var lock sync.Mutex
	total := 0
	for number := 0; number < clients; number++ {
		all.Add(1)
		go func(number int) {
			defer all.Done()
			done, err := work(connections[number], keys[number], reads, value, end)
			lock.Lock()
			defer lock.Unlock()
			total += done
			if err != nil {
				fmt.Fprintln(os.Stderr, err)
				os.Exit(1)
			}
		}(number)
	}
	all.Wait()
	fmt.Printf("%.0f\n", float64(total)/time.Since(begin).Seconds())
}
