import com.github.kagkarlsson.scheduler.*;
import com.github.kagkarlsson.scheduler.task.*;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.io.*;
import java.net.*;
import java.time.*;
import org.postgresql.ds.PGSimpleDataSource;

/** Charges an order, and then ships it. Only the payment service takes an idempotency key. */
public class Shop {
  public static void main(String[] args) {
    var db = new PGSimpleDataSource();
    db.setURL("jdbc:postgresql://db:5432/shop?user=shop&password=shop&socketTimeout=60");

    Task<Void> charge = Tasks.custom("charge", Void.class)
        .onFailure(FailureHandler.<Void>maxRetries(5).withBackoff(Duration.ofMinutes(1), 2).thenRemove())
        .execute((task, context) -> {
          post("http://api.payments.example/charges", task.getId());
          return new CompletionHandler.OnCompleteReplace<>("ship");
        });
    Task<Void> ship = Tasks.oneTime("ship")
        .execute((task, context) -> post("http://api.warehouse.example/shipments", task.getId()));

    Scheduler.create(db, charge, ship).threads(2).pollingInterval(Duration.ofMinutes(1))
        .registerShutdownHook().build().start();
  }

  static void post(String url, String order) {
    try {
      var call = (HttpURLConnection) new URL(url).openConnection();
      call.setConnectTimeout(10_000);
      call.setReadTimeout(30_000);
      call.setDoOutput(true);
      call.setRequestProperty("Content-Type", "application/json");
      if (url.endsWith("/charges")) call.setRequestProperty("Idempotency-Key", "order-" + order);
      call.getOutputStream().write(("{\"order\": \"" + order + "\", \"amount\": 4900}").getBytes());
      call.getInputStream().close(); // throws unless the call has succeeded
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
