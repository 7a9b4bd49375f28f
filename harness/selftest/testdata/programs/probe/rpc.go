package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/structpb"
)

// again makes the gRPC client retry once on UNAVAILABLE.
const again = `{"methodConfig": [{"name": [{}], "retryPolicy": {"maxAttempts": 2, "initialBackoff": "0.01s",
	"maxBackoff": "0.01s", "backoffMultiplier": 1, "retryableStatusCodes": ["UNAVAILABLE"]}}]}`

// rpc calls a method at address, with id in a compressed message.
func rpc(address, method, id string) error {
	as := insecure.NewCredentials()
	if strings.HasSuffix(address, ":443") {
		as = credentials.NewTLS(&tls.Config{})
	}
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(as), grpc.WithDefaultServiceConfig(again))
	if err != nil {
		return err
	}
	defer conn.Close()
	asked, err := structpb.NewStruct(map[string]any{"id": id})
	if err != nil {
		return err
	}
	answer := &structpb.Struct{}
	err = conn.Invoke(context.Background(), method, asked, answer, grpc.UseCompressor(gzip.Name))
	fmt.Println("answer:", status.Code(err), answer.Fields["id"].GetStringValue(), answer.Fields["state"].GetStringValue())
	return nil
}
