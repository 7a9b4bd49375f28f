import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.stripe.StripeClient;
import com.stripe.exception.*;
import com.stripe.net.RequestOptions;
import com.stripe.param.PaymentIntentCreateParams;
import java.sql.*;

/** Runs the tasks, five at a time. A task that throws is retried after five minutes. BUG enables a bug: see ../README.md. */
public class Worker {
  static final String BUG = System.getenv().getOrDefault("BUG", "");
  static final StripeClient stripe = StripeClient.builder().setApiKey(System.getenv("STRIPE_KEY")).setMaxNetworkRetries(2).build();

  interface Job {
    void run(int id) throws Exception;
  }

  public static void main(String[] args) throws Exception {
    Db.open();
    Scheduler.create(Db.pool, task("charge", Worker::charge), task("report", Worker::report))
        .threads(5).registerShutdownHook().build().start();
  }

  static Task<Void> task(String name, Job job) {
    return Tasks.oneTime(name).execute((instance, context) -> {
      try {
        job.run(Integer.parseInt(instance.getId()));
      } catch (Exception e) {
        throw new RuntimeException(e);
      }
    });
  }

  static void charge(int id) throws Exception {
    var order = findNewOrder(id);
    if (order == null) return;
    var status = pay(order);
    Db.transaction(tx -> {
      // The task may have been taken for dead, and another worker may have finished the order.
      int updated = Db.sql(tx, "update orders set status = ? where id = ? and status = 'new'", status, id).executeUpdate();
      if (updated == 0 && !BUG.equals("trusts-lease")) return;
      if (status.equals("paid")) addSpent(tx, order);
    });
  }

  static Order findNewOrder(int id) throws SQLException {
    try (var db = Db.pool.getConnection()) {
      var row = Db.sql(db, "select customer, cents from orders where id = ? and status = 'new'", id).executeQuery();
      return row.next() ? new Order(id, row.getString(1), row.getInt(2)) : null;
    } catch (SQLException e) {
      if (!BUG.equals("error-as-missing")) throw e;
      return null;
    }
  }

  static String pay(Order order) throws StripeException {
    var payment = PaymentIntentCreateParams.builder()
        .setAmount((long) order.cents()).setCurrency("eur").setCustomer(order.customer()).setPaymentMethod("pm_card_visa")
        .setConfirm(true).setOffSession(true).setDescription("order " + order.id());
    var options = RequestOptions.builder();
    if (!BUG.equals("no-key")) options.setIdempotencyKey("order-" + order.id());
    try {
      stripe.v1().paymentIntents().create(payment.build(), options.build());
    } catch (CardException e) {
      return "declined";
    } catch (StripeException e) {
      if (!BUG.equals("ignores-error")) throw e;
      System.err.println(e);
    }
    return "paid";
  }

  static void addSpent(Connection tx, Order order) throws SQLException {
    if (BUG.equals("lost-update")) {
      var row = Db.sql(tx, "select spent from customers where id = ?", order.customer()).executeQuery();
      int spent = (row.next() ? row.getInt(1) : 0) + order.cents();
      Db.sql(tx, "insert into customers values (?, ?) on conflict (id) do update set spent = excluded.spent",
          order.customer(), spent).execute();
      return;
    }
    Db.sql(tx, "insert into customers values (?, ?) on conflict (id) do update set spent = customers.spent + excluded.spent",
        order.customer(), order.cents()).execute();
  }

  static void report(int id) throws Exception {
    Thread.sleep(360_000); // stands for long work, during which db-scheduler saves a heartbeat every five minutes
    Db.transaction(tx ->
        Db.sql(tx, "insert into reports select ?, coalesce(sum(spent), 0) from customers on conflict do nothing", id).execute());
  }
}
