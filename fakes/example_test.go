package fakes_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

const description = `
openapi: 3.0.3
info: {title: Parcels, version: "1"}
servers: [{url: "https://{region}.parcels.example/v2/", variables: {region: {default: eu}}}]
paths:
  /shops/{shop-name}/labels:
    post:
      operationId: labels/create
      parameters: [{name: X-Idempotency-Key, in: header, schema: {type: string}}]
      responses:
        "400": {description: refused}
        "201":
          description: made
          content: {application/json: {examples: {default: {$ref: "#/components/examples/label"}}}}
  /labels/{label_id}:
    get:
      responses:
        "200":
          description: found
          content: {application/json: {examples: {default: {$ref: "#/components/examples/label"}}}}
    delete: {operationId: cancel, responses: {"204": {description: gone}}}
  /labels/rates:
    get:
      responses: {"200": {description: found, content: {text/csv: {example: "kg,cents\n1,${490}"}}}}
  /pickups:
    post:
      requestBody: {content: {application/json: {schema: {properties: {idempotency_key: {type: string}}}}}}
      responses:
        2XX: {description: made, content: {application/json: {schema: {$ref: "#/components/schemas/pickup"}}}}
components:
  examples:
    label: {value: {id: 7, weight: 1, tracking: ZX9, tags: [{name: fragile}], to: {city: Bonn, zip: "53111"}}}
  schemas:
    pickup:
      allOf:
        - properties: {id: {type: string, format: uuid}, state: {type: string, enum: [planned, done]}}
        - properties: {error: {type: string, nullable: true}, next: {$ref: "#/components/schemas/pickup"}}
`

// loadService makes the service of a system.yaml. The files lie beside that.
func loadService(t *testing.T, name, defined string, script fakes.Script) (*testService, scenario.Service) {
	t.Helper()
	folder := t.TempDir()
	for file, content := range map[string]string{
		"system.yaml":  fmt.Sprintf("system: s\nprograms: {p: {command: [sh]}}\nservices: {%s: %s}", name, defined),
		"parcels.yaml": description, "feed": "<rss>${id}</rss>", "logo": "\x89PNG\r\n\x1a\n\xff",
	} {
		if err := os.WriteFile(filepath.Join(folder, file), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	system, err := scenario.LoadSystem(folder)
	if err != nil {
		t.Fatal(err)
	}
	service, _ := yaml.Get(system.Services, name)
	gate := fault.New(holdNothing{})
	s := &testService{Service: fakes.New(name, service, script, gate), t: t, name: name, gate: gate}
	t.Cleanup(s.Service.Close)
	t.Cleanup(s.open.Close)
	s.url, s.server = s.connect("a", 1)
	return s, service
}

// exchange is a request, as METHOD PATH BODY, and its reply, as STATUS TYPE BODY.
type exchange struct{ request, key, reply string }

func (s *testService) expect(exchanges ...exchange) {
	s.t.Helper()
	for _, each := range exchanges {
		request := strings.SplitN(each.request+" ", " ", 3)
		r := s.call(request[0], request[1], request[2], "X-Idempotency-Key", each.key)
		if got := fmt.Sprint(r.status, " ", r.header.Get("Content-Type"), " ", r.body); got != each.reply {
			s.t.Errorf("%s\n got %s\nwant %s", each.request, got, each.reply)
		}
	}
}

func TestADescriptionGivesCallsExamplesAndKeys(t *testing.T) {
	s, service := loadService(t, "parcels", "{openapi: parcels.yaml}", nil)
	const calls = "[eu.parcels.example] [post_v2_pickups get_v2_labels_rates labels_create cancel get_v2_labels_id]"
	if got := fmt.Sprint(service.Host, yaml.Names(service.Calls)); got != calls {
		t.Errorf("the service is %s", got)
	}
	const (
		create = `POST /v2/shops/a%2Fb/labels {"weight": 3, "tags": ["urgent"], "to": {"city": "Ulm"}, "secret": 1}`
		label  = ` application/json {"id":%d,"tags":[{"name":"fragile"}],"to":{"city":"Ulm","zip":"53111"},` +
			`"tracking":"ZX9","weight":3}`
		pickup = `200 application/json {"id":"00000000-0000-4000-8000-000000000003","next":null,"state":"planned"}`
	)
	s.expect(
		exchange{create, "a", fmt.Sprintf("201"+label, 1001)},
		exchange{create, "a", fmt.Sprintf("201"+label, 1001)},
		exchange{create, "b", fmt.Sprintf("201"+label, 1002)},
		exchange{"GET /v2/labels/1002", "", fmt.Sprintf("200"+label, 1002)},
		exchange{"DELETE /v2/labels/1002", "", "204 application/json "},
		exchange{"GET /v2/labels/rates", "", "200 text/csv kg,cents\n1,${490}"},
		exchange{`POST /v2/pickups {"idempotency_key": "c"}`, "c", pickup},
		exchange{`POST /v2/pickups {"idempotency_key": "c"}`, "c", pickup},
	)
	if shop := s.Journal()[0].Fields["shop_name"]; shop != "a/b" {
		t.Errorf("the shop is %v", shop)
	}
}

func TestAnswersChangeADescribedCall(t *testing.T) {
	refusal := scenario.ScriptEntry{Request: 2, Accept: new(false), Answer: &scenario.Answer{Status: http.StatusGone}}
	s, _ := loadService(t, "parcels", `{openapi: parcels.yaml, calls: {`+
		`labels_create: {answer: {body: {to: null, tags: []}}}, cancel: {answer: {body: "{}"}}, `+
		`rates: {get: /v2/labels/rates, file: feed}, get_v2_labels_id: {file: logo}}}`,
		fakes.Script{"labels_create": {refusal}})
	s.expect(
		exchange{"POST /v2/shops/a/labels", "a",
			`201 application/json {"id":1001,"tags":[],"to":null,"tracking":"ZX9","weight":1}`},
		exchange{"POST /v2/shops/a/labels", "b", `410 application/json {"error":{"message":"Gone"}}` + "\n"},
		exchange{"DELETE /v2/labels/1", "", "200 application/json {}"},
		exchange{"GET /v2/labels/rates", "", "200 application/xml <rss>${id}</rss>"},
		exchange{"GET /v2/labels/1", "", "200 image/png \x89PNG\r\n\x1a\n\xff"},
	)
}
