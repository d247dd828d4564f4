//go:build pointers

// Since 3.7, the library passes messages and their fields as pointers. See fields_value.go.

package main

import (
	pb "go.etcd.io/etcd/raft/raftpb"
	"google.golang.org/protobuf/proto"
)

const pointerFields = true

type (
	pbConfChangeSingle = *pb.ConfChangeSingle
	pbConfState        = *pb.ConfState
	pbEntry            = *pb.Entry
	pbHardState        = *pb.HardState
	pbMessage          = *pb.Message
	pbSnapshot         = *pb.Snapshot
)

func get[T any](field *T) (value T) {
	if field != nil {
		value = *field
	}
	return value
}

func put[T any](value T) *T     { return &value }
func held[T any](message *T) *T { return message }
func ref[T any](message **T) *T { return *message }

func marshal(message proto.Message) []byte { return checked(proto.Marshal(message)) }

func unmarshal[T proto.Message](data []byte, message T) T {
	return checked(message, proto.Unmarshal(data, message))
}
