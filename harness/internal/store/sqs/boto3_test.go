//go:build long

package sqs_test

import (
	"fmt"
	"os/exec"
	"testing"

	"lostreply/harness/internal/testinput"
)

// The boto3 of Debian 12 still speaks XML.
func TestTheOlderProtocol(t *testing.T) {
	testinput.Need(t, "python3-boto3")
	b := start(t)
	output, err := exec.Command("/usr/bin/python3", "-c", `
import sys, boto3
sqs = boto3.client("sqs", "eu-west-1", endpoint_url=sys.argv[1], aws_access_key_id="a", aws_secret_access_key="b")
url = sqs.create_queue(QueueName="jobs", Attributes={"VisibilityTimeout": "7"})["QueueUrl"]
sent = sqs.send_message_batch(QueueUrl=url, Entries=[{"Id": "x", "MessageBody": "a<&b", "MessageAttributes": {
    "test_attribute_name_1": {"DataType": "String", "StringValue": "test_attribute_value_1"},
    "raw": {"DataType": "Binary", "BinaryValue": b"\xff"}}}])
m, = sqs.receive_message(QueueUrl=url, MessageAttributeNames=["raw"], AttributeNames=["ApproximateReceiveCount"])["Messages"]
print(sent["Successful"][0]["Id"], m["Body"], m["Attributes"], m["MessageAttributes"]["raw"]["BinaryValue"])
print(sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["VisibilityTimeout"])["Attributes"], sqs.list_queues()["QueueUrls"] == [url])
done = sqs.delete_message_batch(QueueUrl=url, Entries=[{"Id": "y", "ReceiptHandle": m["ReceiptHandle"]}, {"Id": "z", "ReceiptHandle": "?"}])
print(done["Successful"], done["Failed"][0]["Code"])
try: sqs.delete_message(QueueUrl=url, ReceiptHandle="?")
except sqs.exceptions.ReceiptHandleIsInvalid: print("refused", end="")`, b.worker.URL).CombinedOutput()
	b.Expect(fmt.Sprint(string(output), " ", err), `x a<&b {'ApproximateReceiveCount': '1'} b'\xff'
		{'VisibilityTimeout': '7'} True
		[{'Id': 'y'}] ReceiptHandleIsInvalid
		refused <nil>`)
}
