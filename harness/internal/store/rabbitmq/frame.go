package rabbitmq

import (
	"encoding/binary"
	"errors"
	"slices"
)

// method is a class and a method of AMQP 0-9-1.
type method uint32

const (
	connectionStartOK, connectionTuneOK method = 10<<16 | 11, 10<<16 | 31
	connectionOpen, connectionOpenOK    method = 10<<16 | 40, 10<<16 | 41
	connectionClose, connectionCloseOK  method = 10<<16 | 50, 10<<16 | 51

	channelOpen, channelFlow, channelFlowOK method = 20<<16 | 10, 20<<16 | 20, 20<<16 | 21
	channelClose, channelCloseOK            method = 20<<16 | 40, 20<<16 | 41

	exchangeDeclare, exchangeDelete, exchangeBind        method = 40<<16 | 10, 40<<16 | 20, 40<<16 | 30
	queueDeclare, queueDeclareOK, queueBind, queueDelete method = 50<<16 | 10, 50<<16 | 11, 50<<16 | 20, 50<<16 | 40

	basicConsume, basicConsumeOK, basicPublish, basicReturn method = 60<<16 | 20, 60<<16 | 21, 60<<16 | 40, 60<<16 | 50
	basicDeliver, basicGet, basicGetOK, basicGetEmpty       method = 60<<16 | 60, 60<<16 | 70, 60<<16 | 71, 60<<16 | 72
	basicAck, basicReject, basicRecover, basicNack          method = 60<<16 | 80, 60<<16 | 90, 60<<16 | 110, 60<<16 | 120

	confirmSelect                              method = 85<<16 | 10
	txSelect, txCommit, txCommitOK, txRollback method = 90<<16 | 10, 90<<16 | 20, 90<<16 | 21, 90<<16 | 30
)

// Flags of queue.declare and exchange.declare.
const passive, durable, exclusive, autoDelete byte = 1, 2, 4, 8

// greeting is the AMQP 0-9-1 protocol header, which a client sends first.
const greeting = "AMQP\x00\x00\x09\x01"

// The kinds of frames, and their other parts.
const (
	methodFrame, headerFrame, bodyFrame = 1, 2, 3

	headSize, frameEnd = 7, 0xCE
	maxBodyPart        = 4096 - headSize - 1 // every peer takes frames of this size
)

// command is a method with its arguments and, if it carries a message, the rest of that.
type command struct {
	channel uint16
	method  method
	fields  []byte
	content
}

// content is a message: its properties, as they are in a header frame, and its body.
type content struct{ header, body []byte }

// reserved is the first argument of many methods, and noTable an empty last one.
const reserved, noTable = uint16(0), uint32(0)

// newCommand builds an AMQP command. It encodes a string argument as a short string and an integer as big-endian, and
// copies a byte slice verbatim. Bit fields must be packed into a byte.
func newCommand(channel uint16, m method, arguments ...any) *command {
	c := &command{channel: channel, method: m}
	for _, each := range arguments {
		if text, ok := each.(string); ok {
			each = append([]byte{byte(len(text))}, text...)
		}
		c.fields, _ = binary.Append(c.fields, binary.BigEndian, each) // each has a fixed size
	}
	return c
}

func (c *command) with(message content) *command {
	c.content = message
	return c
}

// encode returns the command's frames.
func (c *command) encode() (data []byte) {
	add := func(kind byte, payload []byte) {
		data = binary.BigEndian.AppendUint16(append(data, kind), c.channel)
		data = append(append(binary.BigEndian.AppendUint32(data, uint32(len(payload))), payload...), frameEnd)
	}
	add(methodFrame, append(binary.BigEndian.AppendUint32(nil, uint32(c.method)), c.fields...))
	if c.header != nil {
		add(headerFrame, c.header)
	}
	for part := range slices.Chunk(c.body, maxBodyPart) {
		add(bodyFrame, part)
	}
	return data
}

// cursor decodes AMQP method arguments sequentially. Reading past the end returns zero values.
type cursor []byte

func (c *cursor) take(size int) (taken []byte) {
	size = min(size, len(*c))
	taken, *c = (*c)[:size], (*c)[size:]
	return taken
}

func (c *cursor) number(size int) (value uint64) {
	for _, each := range c.take(size) {
		value = value<<8 | uint64(each)
	}
	return value
}

func (c *cursor) bits() byte   { return byte(c.number(1)) }
func (c *cursor) text() string { return string(c.take(int(c.number(1)))) }
func (c *cursor) long() []byte { return c.take(int(c.number(4))) } // a table, or a long string

// named reads the reserved argument, and the name that follows.
func (c *cursor) named() string {
	c.take(2)
	return c.text()
}

// assembler reassembles frames into commands. Frames of different channels may be interleaved.
type assembler map[uint16]*command

// next reads one frame, and returns its size; 0 if more is needed. If the frame completes a command, it returns that.
// IsPart is false for a frame that is not part of a command: a heartbeat.
func (a assembler) next(data []byte) (whole *command, size int, isPart bool, err error) {
	head := cursor(data)
	kind, channel, length := head.bits(), uint16(head.number(2)), int(head.number(4))
	if size = headSize + length + 1; len(data) < size {
		return nil, 0, false, nil
	}
	payload, c := cursor(slices.Clone(head.take(length))), a[channel]
	switch {
	case data[size-1] != frameEnd || (kind == headerFrame || kind == bodyFrame) && c == nil:
		return nil, 0, false, errors.New("it is not AMQP 0-9-1")
	case kind == methodFrame:
		c = &command{channel: channel, method: method(payload.number(4))}
		c.fields = payload
		hasContent := slices.Contains([]method{basicPublish, basicReturn, basicDeliver, basicGetOK}, c.method)
		if !hasContent {
			return c, size, true, nil
		}
		a[channel] = c
		return nil, size, true, nil
	case kind == headerFrame:
		c.header = payload
	case kind == bodyFrame:
		c.body = append(c.body, payload...)
	default:
		return nil, size, false, nil
	}
	header := cursor(c.header)
	if header.take(4); uint64(len(c.body)) < header.number(8) {
		return nil, size, true, nil
	}
	delete(a, channel)
	return c, size, true, nil
}
