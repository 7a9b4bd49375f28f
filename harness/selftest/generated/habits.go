package generated

// habit is a harmless behavior of real applications, such as a heartbeat. The code in package shop enables it with
// habit("NAME").
type habit struct {
	name string
	// designs restricts where the habit applies; empty means everywhere. needs names a required habit, if any.
	designs []string
	needs   string
	// data and sql define the habit's additions to the schema.
	data []datum
	sql  string
}

// The designs that charge a stored card, that poll the orders table, and that always receive jobs as HTTP requests.
var (
	charging = []string{"worker", "request", "outbox", "pay-cancel"}
	polling  = []string{"worker", "request", "pay-cancel"}
	serving  = []string{"request", "checkout", "outbox", "pay-cancel"}
)

var habits = []habit{
	// Further results of a payment.
	{name: "ledger", data: []datum{table("ledger", "order_id int", "cents int")}},
	{name: "revenue", data: []datum{table("revenue", "cents int")}, sql: firstRevenue},
	{name: "receipt", data: []datum{receipts}},
	{name: "copies", needs: "receipt"}, // two colleagues get the receipt too

	// Bookkeeping columns in orders.
	{name: "counter", designs: charging, data: []datum{ofOrder("attempts int not null default 0")}},
	{name: "last-error", designs: charging, data: []datum{ofOrder("last_error text")}},
	{name: "duration", designs: charging, data: []datum{ofOrder("took_ms int")}},
	{name: "paid-by", data: []datum{ofOrder("paid_by text")}},
	{name: "paid-at", data: []datum{ofOrder("paid_at timestamptz")}},
	{name: "raw-reply", data: []datum{ofOrder("gateway_reply jsonb")}},
	{name: "invoice-number", data: []datum{ofOrder("invoice_no int")}, sql: "create sequence numbers;"},
	{name: "public-id", data: []datum{ofOrder("public_id uuid not null default gen_random_uuid()")}},
	{
		name: "updated-at",
		data: []datum{ofOrder("updated_at timestamptz not null default now()")},
		sql:  touch,
	},
	{name: "revision", data: []datum{ofOrder("revision int not null default 1")}, sql: countUpdates},

	// Other bookkeeping.
	{name: "log", data: []datum{attemptLog}},
	{
		name: "audit",
		data: []datum{table("order_history", "order_id int", "entered state_type")},
		sql:  audit,
	},
	{name: "access-log", designs: serving, data: []datum{table("access_log", "url text")}},
	{name: "stats", data: []datum{other("stats")}},
	{name: "log-file"},
	{name: "alerts"}, // a failed call is reported to Sentry

	// Background activity.
	{name: "heartbeat", data: []datum{table("heartbeats", "worker text unique", "seen_at timestamptz")}},
	{name: "start-row", data: []datum{table("boots", "worker text")}},
	{name: "dashboard", data: []datum{table("dashboard", "paid_orders int")}, sql: firstDashboard},
	{name: "rent", designs: charging}, // the shop pays its own rent each hour, with the same call
	{name: "purge", needs: "log"},
	{name: "health-check"},

	// Alternative implementations.
	{name: "numbers"}, // an order's status is a number
	{name: "view", designs: polling, data: []datum{other("unpaid_orders")}, sql: view},
	{name: "settings", designs: charging, data: []datum{settings}, sql: firstSettings},
	{name: "rates", designs: charging}, // fetches exchange rates, which are optional
	{name: "charges-api", designs: charging},
}

var (
	receipts   = table("receipts", "order_id int", "recipient text", "delivery text not null default 'due'")
	settings   = table("settings", "currency text")
	attemptLog = table("attempt_log", "buyer text", "outcome text", "logged_at timestamptz default now()")
)

const (
	firstRevenue   = `insert into revenue (cents) values (0);`
	firstDashboard = `insert into dashboard (paid_orders) values (0);`
	firstSettings  = `insert into settings (currency) values ('eur');`
	view           = `create view unpaid_orders as select * from orders where charge_id is null;`

	touch = `create function f1() returns trigger language plpgsql as $$
  begin new.updated_at = now(); return new; end $$;
create trigger t1 before update on orders for each row execute function f1();`

	countUpdates = `create function f2() returns trigger language plpgsql as $$
  begin new.revision = old.revision + 1; return new; end $$;
create trigger t2 before update on orders for each row execute function f2();`

	audit = `create function f3() returns trigger language plpgsql as $$
  begin insert into order_history (order_id, entered) values (new.id, new.status); return new; end $$;
create trigger t3 after update of status on orders for each row execute function f3();`
)
