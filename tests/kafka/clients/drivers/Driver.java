// Drives the Java client for rebalance.ts: framed Snappy, idempotence, static membership, and
// OAUTHBEARER with the token in a file.

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.*;

public class Driver {
  static final Properties settings = new Properties();

  public static void main(String[] args) {
    try {
      run(args);
    } catch (Exception error) {
      // The source launcher can fail while it reports an exception, which hides the exception.
      error.printStackTrace();
      System.exit(1);
    }
  }

  static void run(String[] args) throws Exception {
    settings.load(Files.newBufferedReader(Path.of("java.properties")));
    String tokenUrl = "file:" + Path.of("app.token").toAbsolutePath();
    System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", tokenUrl);
    settings.put("sasl.mechanism", "OAUTHBEARER");
    settings.put("sasl.oauthbearer.token.endpoint.url", tokenUrl);
    settings.put(
        "sasl.login.callback.handler.class",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;");
    switch (args[0]) {
      case "produce" -> produce(args[1], args[2]);
      case "consume" -> {
        settings.put("group.instance.id", args[3]);
        // A static member does not leave: its partitions move when its session expires.
        settings.put("session.timeout.ms", "10000");
        consume(args[1], args[2]);
      }
      case "transact" -> {
        settings.put("transactional.id", "payments");
        settings.put("max.block.ms", "600000");
        producer().initTransactions();
      }
      case "consume-new-protocol" -> {
        settings.put("group.protocol", "consumer");
        consume(args[1], "modern");
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
  }

  static Producer<String, String> producer() {
    settings.put("compression.type", "snappy");
    settings.put("enable.idempotence", "true");
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static void produce(String topic, String file) throws Exception {
    try (var producer = producer()) {
      var results = new ArrayList<Future<RecordMetadata>>();
      for (String line : Files.readAllLines(Path.of(file))) {
        String[] fields = line.split(",");
        var record = new ProducerRecord<>(topic, fields[0], fields.length > 1 ? fields[1] : null);
        record.headers().add("source", "test".getBytes(UTF_8)).add("trace", "1".getBytes(UTF_8));
        results.add(producer.send(record));
      }
      for (var result : results) result.get();
    }
  }

  static void consume(String topic, String group) {
    settings.put("group.id", group);
    settings.put("auto.offset.reset", "earliest");
    var closed = new CompletableFuture<Void>();
    var text = new StringDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, text, text)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        if (!closed.isDone()) consumer.wakeup();
        closed.join();
      }));
      consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
          System.err.println("assigned: " + partitions);
        }
      });
      while (true) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          var line = new StringJoiner(",").add(record.key());
          line.add(Objects.requireNonNullElse(record.value(), "NULL"));
          for (var header : record.headers()) {
            line.add(header.key() + "=" + new String(header.value(), UTF_8));
          }
          System.out.println(line);
        }
      }
    } catch (WakeupException stopped) {
      // SIGTERM.
    } finally {
      closed.complete(null);
    }
  }
}
