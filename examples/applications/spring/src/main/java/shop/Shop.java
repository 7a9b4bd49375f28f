package shop;

import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;
import tools.jackson.databind.ObjectMapper;

/** A transactional outbox with an idempotent consumer, and Spring's defaults. */
@SpringBootApplication
@EnableScheduling
public class Shop {
  public static void main(String[] args) {
    SpringApplication.run(Shop.class, args);
  }

  @Bean
  NewTopic topic() {
    return TopicBuilder.name("orders").partitions(3).build();
  }
}

record Event(UUID id, long orderId, int amount) {}

@RestController
class Orders {
  private final JdbcTemplate db;
  private final ObjectMapper json;

  Orders(JdbcTemplate db, ObjectMapper json) {
    this.db = db;
    this.json = json;
  }

  @PostMapping("/orders")
  @Transactional
  public long place(@RequestParam String customer, @RequestParam int amount) {
    long id = db.queryForObject("insert into orders (customer, amount) values (?, ?) returning id", Long.class, customer, amount);
    publish(id, amount);
    return id;
  }

  @PostMapping("/orders/{id}/cancel")
  @Transactional
  public void cancel(@PathVariable long id) {
    var amounts = db.queryForList("update orders set status = 'cancelled' where id = ? and status = 'placed' returning amount", Integer.class, id);
    if (amounts.isEmpty()) throw new ResponseStatusException(HttpStatus.CONFLICT);
    publish(id, -amounts.get(0));
  }

  private void publish(long order, int amount) {
    var event = new Event(UUID.randomUUID(), order, amount);
    db.update("insert into outbox (aggregate_id, payload) values (?, ?)", order, json.valueToTree(event).toString());
  }
}

@RestController
class Shipping {
  private final JdbcTemplate db;
  private final RestClient carrier;

  Shipping(JdbcTemplate db, RestClient.Builder http) {
    this.db = db;
    this.carrier = http.baseUrl("https://api.carrier.example").build();
  }

  /** Has a deliberate bug: the transaction reads the order without a lock, so it can ship a cancelled one. */
  @PostMapping("/orders/{id}/ship")
  @Transactional
  public void ship(@PathVariable long id) {
    var status = db.queryForObject("select status from orders where id = ?", String.class, id);
    if (!status.equals("placed")) throw new ResponseStatusException(HttpStatus.CONFLICT);
    carrier.post().uri("/shipments").header("Idempotency-Key", "order-" + id).body(Map.of("order", id))
        .retrieve().toBodilessEntity();
    db.update("update orders set status = 'shipped' where id = ?", id);
  }
}

@Component
class Relay {
  private final JdbcTemplate db;
  private final KafkaTemplate<String, String> kafka;

  Relay(JdbcTemplate db, KafkaTemplate<String, String> kafka) {
    this.db = db;
    this.kafka = kafka;
  }

  @Scheduled(fixedDelay = 5000)
  @Transactional
  public void send() {
    for (var row : db.queryForList("select * from outbox where sent_at is null order by id limit 100 for update skip locked")) {
      kafka.send("orders", row.get("aggregate_id").toString(), (String) row.get("payload")).join();
      db.update("update outbox set sent_at = now() where id = ?", row.get("id"));
    }
  }
}

@Component
class Accounting {
  private final JdbcTemplate db;
  private final ObjectMapper json;

  Accounting(JdbcTemplate db, ObjectMapper json) {
    this.db = db;
    this.json = json;
  }

  @KafkaListener(topics = "orders")
  @Transactional
  public void book(String payload) throws Exception {
    var event = json.readValue(payload, Event.class);
    if (db.update("insert into processed_events values (?) on conflict do nothing", event.id()) == 0) return;
    db.update("insert into ledger (order_id, amount) values (?, ?)", event.orderId(), event.amount());
  }
}
