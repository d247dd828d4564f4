# Sourced by benchmarks after setup.sh: three etcd nodes on the loopback network, and a load generator for them. The
# caller sets $work to a temporary directory, and calls stop_etcd before it removes that.
# shellcheck shell=bash
# shellcheck disable=SC2154

etcd=$squall_root/build/peers/etcd-server/usr/bin/etcd
etcd_nodes=()

# build_go_bench NAME: builds tests/bench/NAME.go into $work/NAME. Prints the reason and returns 1 if that is impossible.
build_go_bench() {
  local cache=$work/go
  ! may_build || cache=$squall_root/build/go-cache
  install_missing golang-go golang-etcd-server-dev || { echo "there are no Go libraries of etcd here"; return 1; }
  (cd "$squall_root/tests/bench" && GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=$cache go build -o "$work/$1" "$1.go") ||
    { echo "$1.go does not build"; return 1; }
}

# Builds $work/etcd_bench. Prints the reason and returns 1 if etcd or its Go client is unavailable.
prepare_etcd() {
  fetch_peer debian etcd-server || { echo "there is no etcd here"; return 1; }
  install_missing curl || { echo "there is no curl here"; return 1; }
  build_go_bench etcd_bench
}

# An address of the loopback network for each node, so that the usual ports are free.
address() { echo "http://127.83.$((1 + $$ % 250)).$1"; }

# start_etcd [WRAPPER]: a wrapper gets the data directory, the log file and the command.
start_etcd() {
  local cluster='' i
  for i in 1 2 3; do cluster+=",n$i=$(address "$i"):2380"; done
  for i in 1 2 3; do
    mkdir -m 700 "$work/n$i"
    ${1:+"$1" "$work/n$i" "$work/n$i.log"} "$etcd" --name "n$i" --data-dir "$work/n$i" \
      --initial-cluster "${cluster:1}" --initial-cluster-state new \
      --listen-client-urls "$(address "$i"):2379" --advertise-client-urls "$(address "$i"):2379" \
      --listen-peer-urls "$(address "$i"):2380" --initial-advertise-peer-urls "$(address "$i"):2380" \
      --logger zap --log-level error >"$work/n$i.log" 2>&1 &
    etcd_nodes+=($!)
    disown
  done
}

stop_etcd() {
  [ ${#etcd_nodes[@]} -eq 0 ] || { kill -9 "${etcd_nodes[@]}" 2>/dev/null || true; sleep 1; }
  etcd_nodes=()
  rm -rf "$work"/n[123]
}

# Prints the leader's address for clients. Fails after ten seconds without a leader.
leader_of_etcd() {
  local i
  for _ in $(seq 100); do
    for i in 1 2 3; do
      if curl -s "$(address "$i"):2379/metrics" | grep '^etcd_server_is_leader 1' >/dev/null; then
        echo "$(address "$i"):2379"
        return
      fi
    done
    sleep 0.1
  done
  echo "etcd elected no leader; see its log:" >&2
  tail -n 5 "$work/n1.log" >&2
  return 1
}
