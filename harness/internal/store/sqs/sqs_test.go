package sqs_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	aws "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/sqs"
	"lostreply/harness/internal/store/storetest"
)

// bench has an SQS, and Amazon's client for it. That checks the digests of messages.
type bench struct {
	*storetest.Bench
	store  store.Store
	worker *storetest.Worker
	client *aws.Client
}

func start(t *testing.T) bench {
	b := bench{Bench: storetest.New(t, sqs.Kind, "sqs: {}", "")}
	stores, _ := b.Start(0, storetest.Plan{})
	b.store = stores["sqs"]
	b.worker = b.Listen(b.store)
	b.client = aws.New(aws.Options{
		BaseEndpoint: &b.worker.URL, Region: "eu-west-1", RetryMaxAttempts: 1, HTTPClient: http.DefaultClient,
	})
	return b
}

func (b bench) send(queue, group string, bodies ...string) {
	b.Helper()
	input := &aws.SendMessageBatchInput{QueueUrl: &queue}
	for i, body := range bodies {
		input.Entries = append(input.Entries,
			types.SendMessageBatchRequestEntry{Id: new(fmt.Sprint(i)), MessageBody: &body, MessageGroupId: &group})
	}
	_, err := b.client.SendMessageBatch(b.Context(), input)
	b.Must(err)
}

// gets receives messages, and expects their bodies, each with how often it was received. It returns the first handle.
func (b bench) gets(queue string, limit int32, want string) (handle *string) {
	b.Helper()
	result, err := b.client.ReceiveMessage(b.Context(), &aws.ReceiveMessageInput{
		QueueUrl:                    &queue,
		MaxNumberOfMessages:         limit,
		MessageSystemAttributeNames: []types.MessageSystemAttributeName{"All"},
	})
	b.Must(err)
	var got []string
	for _, m := range result.Messages {
		got, handle = append(got, *m.Body+m.Attributes["ApproximateReceiveCount"]), result.Messages[0].ReceiptHandle
	}
	b.Expect(strings.Join(got, " "), want)
	return handle
}

func (b bench) delete(queue string, handle *string) {
	b.Helper()
	_, err := b.client.DeleteMessage(b.Context(), &aws.DeleteMessageInput{QueueUrl: &queue, ReceiptHandle: handle})
	b.Must(err)
}

func (b bench) pass(length time.Duration) { b.Must(b.store.(store.Clock).Advance(b.Context(), length)) }

func (b bench) faults(redelivers, reorders bool) {
	b.Helper()
	first, _ := b.store.(store.Broker).Redeliver(b.Context())
	second, _ := b.store.(store.Broker).Reorder(b.Context())
	b.Expect(fmt.Sprint(first, second), fmt.Sprint(redelivers, reorders))
}

func TestAMessageComesBackUntilItIsDead(t *testing.T) {
	b := start(t)
	_, err := b.client.CreateQueue(
		b.Context(),
		&aws.CreateQueueInput{QueueName: new("jobs"), Attributes: map[string]string{
			"VisibilityTimeout": "600",
			"RedrivePolicy":     `{"deadLetterTargetArn": "arn:aws:sqs:x:1:rest", "maxReceiveCount": "2"}`,
		}},
	)
	b.Must(err)
	b.send("jobs", "", "a")
	b.gets("jobs", 1, "a1")
	b.pass(5 * time.Minute)
	b.gets("jobs", 1, "")
	b.pass(5 * time.Minute)
	_, err = b.client.ChangeMessageVisibility(b.Context(),
		&aws.ChangeMessageVisibilityInput{QueueUrl: new("jobs"), ReceiptHandle: b.gets("jobs", 1, "a2")})
	b.Must(err)
	b.gets("jobs", 1, "")
	b.Expect(b.Effects(b.store, 0), `1 jobs(#1) [null,{"body":"a"}]
		2 jobs(#1) [{"body":"a"},null]
		3 rest(#3) [null,{"body":"a","dead":true}]`)
}

func TestAStandardQueueRepeatsAndReorders(t *testing.T) {
	b := start(t)
	b.faults(false, false)
	b.send("jobs", "", "a", "b")
	b.delete("jobs", b.gets("jobs", 1, "a1"))
	b.faults(true, true)
	b.gets("jobs", 10, "a2 b1")
}

func TestAFIFOQueueDoesNeither(t *testing.T) {
	b := start(t)
	b.send("jobs.fifo", "x", "a", "a", "b", "c")
	b.send("jobs.fifo", "y", "d")
	handle := b.gets("jobs.fifo", 1, "a1")
	b.gets("jobs.fifo", 10, "d1")
	b.delete("jobs.fifo", handle)
	b.faults(false, false)
	b.gets("jobs.fifo", 10, "b1 c1")
}

func TestAnActionThatTheFakeLacksIsADoubt(t *testing.T) {
	b := start(t)
	_, err := b.client.StartMessageMoveTask(b.Context(), &aws.StartMessageMoveTaskInput{SourceArn: new("rest")})
	b.Expect(
		fmt.Sprint(err != nil, b.worker.Problems().EventGaps),
		"true [{ lostreply's SQS has no action StartMessageMoveTask}]",
	)
}
