// Package labgob stands in for the course's package of that name, if the lab folder lacks it. It is plain gob.
package labgob

import (
	"encoding/gob"
	"io"
)

type (
	LabEncoder = gob.Encoder
	LabDecoder = gob.Decoder
)

func NewEncoder(writer io.Writer) *LabEncoder     { return gob.NewEncoder(writer) }
func NewDecoder(reader io.Reader) *LabDecoder     { return gob.NewDecoder(reader) }
func Register(value interface{})                  { gob.Register(value) }
func RegisterName(name string, value interface{}) { gob.RegisterName(name, value) }
