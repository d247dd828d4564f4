//go:build !pointers

// Up to 3.6, the library passes messages and their fields by value. This file and fields_pointer.go
// let the rest of the host use either form without copying or converting a message.

package main

import pb "go.etcd.io/etcd/raft/raftpb"

const pointerFields = false

// The forms in which the library holds its messages.
type (
	pbConfChangeSingle = pb.ConfChangeSingle
	pbConfState        = pb.ConfState
	pbEntry            = pb.Entry
	pbHardState        = pb.HardState
	pbMessage          = pb.Message
	pbSnapshot         = pb.Snapshot
)

// get reads a scalar field, and put returns a value for one.
func get[T any](field T) T { return field }
func put[T any](value T) T { return value }

// held converts a message to the form in which the library holds it, and ref converts it back.
func held[T any](message *T) T { return *message }
func ref[T any](message *T) *T { return message }

type wire interface {
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

func marshal(message wire) []byte { return checked(message.Marshal()) }

func unmarshal[T wire](data []byte, message T) T { return checked(message, message.Unmarshal(data)) }
