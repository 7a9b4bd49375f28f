package fakes

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"lostreply/harness/history"
)

func TestDataAPIRequests(t *testing.T) {
	server := &Server{Labels: []string{"update orders", "main.select pay", "other.select pay", "delete"}}
	for _, each := range []struct{ database, request, schema, want string }{
		{"main", "GET /rest/v1/orders?id=eq.1", "public", "select orders reads [] []"},
		{"main", "POST /rest/v1/orders", "shop", "insert shop.orders changes [shop.orders] []"},
		{"main", "PATCH /rest/v1/orders?id=eq.1", "", "update orders changes [orders] [update orders]"},
		{"main", "DELETE /rest/v1/orders?paid=eq.1", "", "delete orders changes [orders] [delete]"},
		{"main", "POST /rest/v1/rpc/pay", "", "select pay unknown [] [main.select pay]"},
		{"main", "GET /rest/v1/rpc/total", "", "select total reads [] []"},
		{"main", "POST /auth/v1/token", "", ""},
		{"", "POST /rest/v1/orders", "", ""},
	} {
		method, target, _ := strings.Cut(each.request, " ")
		request := httptest.NewRequest(method, target, nil)
		request.Header.Set("Content-Profile", each.schema)
		request.Header.Set("Apikey", "secret")
		p := &peer{route: Route{Database: each.database}, caller: &connection{server: server}}
		op, isQuery := p.describeQuery(request, nil)
		got := ""
		if access, _ := op.Access.MarshalText(); isQuery {
			got = fmt.Sprintf("%s %s %v %v", op.Label(), access, op.Writes, op.Names)
		}
		if got != each.want || op.Contains("secret") {
			t.Errorf("%+v: got %q with the text %q", each, got, op.Request.Raw)
		}
	}
}

func TestDataAPIResponses(t *testing.T) {
	deadlock := failedQuery("40P01")
	for _, each := range []struct {
		status     int
		body, code string
		isEmpty    bool
	}{
		{200, `[]`, "", true},
		{200, `[{"id": 1}]`, "", false},
		{204, ``, "", false},
		{406, `{"code": "PGRST116", "details": "The result contains 0 rows"}`, "", true},
		{406, `{"code": "PGRST116", "details": "The result contains 10 rows"}`, "PGRST116", false},
		{409, `{"code": "23505", "details": null}`, "23505", false},
		{502, `Bad Gateway`, "502", false},
		{deadlock.status, string(deadlock.body), "40P01", false},
	} {
		got := describeResult(&history.Operation{Writes: []string{"orders"}}, each.status, []byte(each.body))
		if got.ErrorCode != each.code || got.Idle != each.isEmpty || got.EmptyWrite != each.isEmpty {
			t.Errorf("%+v: got %+v", each, got)
		}
	}
}
