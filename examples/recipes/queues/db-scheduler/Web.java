import com.github.kagkarlsson.scheduler.SchedulerClient;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.google.gson.Gson;
import com.sun.net.httpserver.*;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Instant;
import java.util.concurrent.*;

/** Accepts orders and requests for reports, and schedules a task for each. BUG enables a bug: see ../README.md. */
public class Web {
  static final String BUG = System.getenv().getOrDefault("BUG", "");
  static SchedulerClient scheduler;

  record Report(int id) {}

  interface Action<T> {
    void run(T body) throws Exception;
  }

  public static void main(String[] args) throws Exception {
    Db.open();
    scheduler = SchedulerClient.Builder.create(Db.pool).build();

    var server = HttpServer.create(new InetSocketAddress(3000), 0);
    server.createContext("/orders", accept(Order.class, Web::order));
    server.createContext("/reports", accept(Report.class, report -> enqueue("report", report.id())));
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();

    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(Web::logBacklog, 1, 1, TimeUnit.MINUTES);
  }

  // The client chooses the ID, and repeats a request that fails. That also schedules the task of an order that was only saved.
  static void order(Order order) throws Exception {
    Db.transaction(tx -> {
      Db.sql(tx, "insert into orders (id, customer, cents) values (?, ?, ?) on conflict do nothing",
          order.id(), order.customer(), order.cents()).execute();
      if (BUG.equals("enqueues-early")) enqueue("charge", order.id()); // the scheduler uses another connection
    });
    if (!BUG.equals("enqueues-early")) enqueue("charge", order.id());
  }

  static void enqueue(String task, int id) {
    scheduler.scheduleIfNotExists(new TaskInstance<Void>(task, String.valueOf(id)), Instant.now());
  }

  static <T> HttpHandler accept(Class<T> type, Action<T> action) {
    return exchange -> {
      int status = 202;
      try {
        action.run(new Gson().fromJson(new InputStreamReader(exchange.getRequestBody(), StandardCharsets.UTF_8), type));
      } catch (Exception e) {
        System.err.println(e);
        status = 500;
      }
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    };
  }

  // A metric, for an alert on the backlog.
  static void logBacklog() {
    try (var db = Db.pool.getConnection()) {
      var row = Db.sql(db, "select count(*) from orders where status = 'new'").executeQuery();
      if (row.next()) System.out.println("backlog " + row.getInt(1));
    } catch (SQLException e) {
      System.err.println(e);
    }
  }
}
