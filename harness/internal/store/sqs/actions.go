package sqs

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

const receiveAction = "ReceiveMessage"

// refusal is an error of the API.
type refusal struct{ code, text string }

// unsupported is the code for an action that the fake lacks.
const unsupported = "UnsupportedOperation"

// messageActions contains the handlers of the actions that also have a batch form.
var messageActions = map[string]func(*server, *queue, entry) (fields, *refusal){
	"SendMessage":             (*server).send,
	"DeleteMessage":           (*server).delete,
	"ChangeMessageVisibility": (*server).changeVisibility,
}

// do executes any action but ReceiveMessage.
func (s *server) do(req *request) (fields, *refusal) {
	single, isBatch := strings.CutSuffix(req.action, "Batch")
	action := messageActions[single]
	if action == nil {
		return s.manage(req)
	}
	if single == "DeleteMessage" {
		s.deleted = nil
	}
	if !isBatch {
		return action(s, s.queueOf(req), req.entry)
	}
	const maxEntries = 10
	switch count := len(req.Entries); {
	case count == 0:
		return nil, &refusal{"EmptyBatchRequest", "There should be at least one entry in the request."}
	case count > maxEntries:
		return nil, &refusal{"TooManyEntriesInBatchRequest", "Maximum number of entries per request are 10."}
	}
	successful, failed := []fields{}, []fields{}
	for _, each := range req.Entries {
		result, refused := action(s, s.queueOf(req), each)
		if refused != nil {
			failed = append(failed,
				fields{"Id": each.ID, "SenderFault": true, "Code": refused.code, "Message": refused.text})
			continue
		}
		result["Id"], successful = each.ID, append(successful, result)
	}
	return fields{"Successful": successful, "Failed": failed}, nil
}

// manage executes an action on queues.
func (s *server) manage(req *request) (fields, *refusal) {
	urlOf := func(name string) string { return req.origin + "/" + account + "/" + name }
	switch req.action {
	case "ListQueues":
		var urls []string
		for _, name := range slices.Sorted(maps.Keys(s.queues)) {
			if strings.HasPrefix(name, req.QueueNamePrefix) {
				urls = append(urls, urlOf(name))
			}
		}
		return fields{"QueueUrls": urls}, nil
	case "GetQueueUrl", "CreateQueue":
		maps.Copy(s.queueOf(req).attributes, req.Attributes)
		return fields{"QueueUrl": urlOf(req.QueueName)}, nil
	case "SetQueueAttributes":
		maps.Copy(s.queueOf(req).attributes, req.Attributes)
	case "GetQueueAttributes":
		q := s.queueOf(req)
		waiting, inFlight, delayed := q.count(s.now())
		all := map[string]string{
			"ApproximateNumberOfMessages":           strconv.Itoa(waiting),
			"ApproximateNumberOfMessagesDelayed":    strconv.Itoa(delayed),
			"ApproximateNumberOfMessagesNotVisible": strconv.Itoa(inFlight),
		}
		if maps.Copy(all, q.attributes); q.isFIFO() {
			all["FifoQueue"] = "true"
		}
		return fields{"Attributes": selected(all, req.AttributeNames)}, nil
	case "PurgeQueue", "DeleteQueue":
		for _, m := range slices.Clone(s.queueOf(req).messages) {
			s.remove(m)
		}
		if req.action == "DeleteQueue" {
			delete(s.queues, req.queueName())
		}
	case "TagQueue", "UntagQueue", "ListQueueTags", "AddPermission", "RemovePermission":
	default:
		return nil, &refusal{unsupported, "lostreply's SQS has no action " + req.action}
	}
	return fields{}, nil
}

// deduplicationTime is how long a FIFO queue ignores a message that is sent again.
const deduplicationTime = 5 * time.Minute

func (s *server) send(q *queue, e entry) (fields, *refusal) {
	switch {
	case e.MessageBody == "":
		return nil, &refusal{"MissingParameter", "The request must contain the parameter MessageBody."}
	case q.isFIFO() && e.MessageGroupID == "":
		return nil, &refusal{"MissingParameter", "The request must contain the parameter MessageGroupId."}
	case q.isFIFO():
		e.MessageDeduplicationID = cmp.Or(
			e.MessageDeduplicationID,
			fmt.Sprintf("%x", sha256.Sum256([]byte(e.MessageBody))),
		)
	}
	m, now := q.recent[e.MessageDeduplicationID], s.now()
	if m == nil || !q.isFIFO() || now.Sub(m.sent) > deduplicationTime {
		m = &message{entry: e, id: newID(), sent: now, sequence: len(s.byID) + 1}
		m.visible = now.Add(q.seconds(e.DelaySeconds, "DelaySeconds"))
		s.byID[m.id], q.recent[e.MessageDeduplicationID] = m, m
		s.add(q, m)
	}
	result := fields{
		"MessageId": m.id, "MD5OfMessageBody": digest([]byte(e.MessageBody)),
		"MD5OfMessageAttributes": digestOf(e.MessageAttributes),
	}
	if q.isFIFO() {
		result["SequenceNumber"] = strconv.Itoa(m.sequence)
	}
	return result, nil
}

// newID returns a random UUID.
func newID() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // it never fails
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

var invalidHandle = &refusal{"ReceiptHandleIsInvalid", "The input receipt handle is invalid."}

// delete removes a message by any of its receipt handles, current or past. It also succeeds if the message is already
// gone.
func (s *server) delete(q *queue, e entry) (fields, *refusal) {
	m := s.messageOf(e.ReceiptHandle)
	if m == nil {
		return nil, invalidHandle
	}
	if m.effect != 0 && m.queue == q {
		s.remove(m)
		s.deleted = append(s.deleted, m)
	}
	return fields{}, nil
}

func (s *server) changeVisibility(q *queue, e entry) (fields, *refusal) {
	m := s.messageOf(e.ReceiptHandle)
	switch {
	case m == nil:
		return nil, invalidHandle
	case m.effect == 0 || m.queue != q || !m.visible.After(s.now()):
		return nil, &refusal{
			"InvalidParameterValue",
			"Message does not exist or is not available for visibility timeout change.",
		}
	}
	m.visible = s.now().Add(q.seconds(e.VisibilityTimeout, "VisibilityTimeout"))
	return fields{}, nil
}
