package fakes

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"lostreply/harness/scenario"
)

var errLongMessage = fmt.Errorf("the unzipped message is longer than %d bytes", MaxBodyBytes)

// prefixBytes is the length of the header of each gRPC message: whether it is compressed, and its length
// (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md, "Length-Prefixed-Message").
const prefixBytes = 5

// IsGRPC reports whether a request is a gRPC call.
func IsGRPC(r *http.Request) bool {
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), "+")
	return mediaType == "application/grpc"
}

// procedure returns the gRPC method at a path, or nil if no .proto file has it.
func (s *Service) procedure(path string) protoreflect.MethodDescriptor {
	for _, procedure := range s.procedures {
		if scenario.MethodPath(procedure) == path {
			return procedure
		}
	}
	return nil
}

// unpack returns the message of a gRPC call as JSON. Without a .proto file, it returns the bytes as a quoted text.
func (c *call) unpack(body []byte, compression string) (string, error) {
	if len(body) < prefixBytes || int(binary.BigEndian.Uint32(body[1:])) != len(body)-prefixBytes {
		return "", errors.New("streaming calls are not supported")
	}
	message := body[prefixBytes:]
	if body[0] != 0 {
		if compression != "gzip" {
			return "", fmt.Errorf("compression %q is not supported: use gzip or none", compression)
		}
		unzipped, err := gzip.NewReader(bytes.NewReader(message))
		if err != nil {
			return "", err
		}
		if message, err = io.ReadAll(io.LimitReader(unzipped, MaxBodyBytes+1)); err != nil {
			return "", err
		}
		if len(message) > MaxBodyBytes {
			return "", errLongMessage
		}
	}
	if c.procedure == nil {
		return strconv.Quote(string(message)), nil
	}
	input := dynamicpb.NewMessage(c.procedure.Input())
	if proto.Unmarshal(message, input) != nil {
		return "", fmt.Errorf("the message is not a valid %s", c.procedure.Input().FullName())
	}
	text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(input)
	if err != nil {
		return "", err
	}
	var compact bytes.Buffer // protojson adds spaces at random
	err = json.Compact(&compact, text)
	return compact.String(), err
}

// dropUnknownFields deletes the fields that the reply's message does not have.
func (c *call) dropUnknownFields(fields map[string]any) {
	maps.DeleteFunc(fields, func(name string, value any) bool {
		if c.procedure == nil {
			return true
		}
		message := dynamicpb.NewMessage(c.procedure.Output())
		return protojson.Unmarshal(mustMarshal(map[string]any{name: value}), message) != nil
	})
}

// pack creates the gRPC message from the reply's body, which is JSON. Without a .proto file, only an empty message is
// possible, which is valid for every type.
func (r *reply) pack(c *call) error {
	var message []byte
	switch {
	case !c.grpc:
		return errors.New("only a gRPC call can get a gRPC status")
	case !scenario.IsSuccess(r.status):
		return nil
	case c.procedure != nil:
		output := dynamicpb.NewMessage(c.procedure.Output())
		err := protojson.Unmarshal(r.body, output)
		if err == nil {
			message, err = proto.MarshalOptions{Deterministic: true}.Marshal(output)
		}
		if err != nil {
			_, reason, _ := strings.Cut(err.Error(), "): ") // skip the position and the random spaces
			return fmt.Errorf("the answer is not a valid %s: %s", c.procedure.Output().FullName(), reason)
		}
	case string(r.body) != "{}":
		return errors.New(
			"the answer's message type is unknown: name the .proto file in system.yaml, with `proto: FILE`",
		)
	}
	r.message = binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	r.message = append(r.message, message...)
	return nil
}

// isGRPC reports whether a reply has a gRPC message or a gRPC status.
func (r reply) isGRPC() bool { return r.message != nil || scenario.Status(r.status).IsGRPC() }

// sendGRPC sends a complete response. A success is a message followed by a status trailer. An error is a Trailers-Only
// response, which tells the client that it may retry.
func (g *gatedCall) sendGRPC(r reply) {
	header := g.setHeaders(r)
	if r.message != nil {
		_, _ = g.writer.Write(r.message)
		header.Set(http.TrailerPrefix+"Grpc-Status", "0")
		return
	}
	header.Set("Grpc-Status", strconv.Itoa(r.status))
	header.Set("Grpc-Message", grpcMessage(r.body))
	g.writer.WriteHeader(http.StatusOK)
}

// grpcMessage encodes a text for the header Grpc-Message. It escapes only the bytes that gRPC requires, as some clients
// decode no others (https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md, "Percent-Encoded").
func grpcMessage(text []byte) string {
	var encoded strings.Builder
	for _, b := range text {
		if b < ' ' || b > '~' || b == '%' {
			fmt.Fprintf(&encoded, "%%%02X", b)
		} else {
			encoded.WriteByte(b)
		}
	}
	return encoded.String()
}
