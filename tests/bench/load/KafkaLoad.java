// The Kafka load: acknowledged records through Kafka's own Java producer with TLS, as many in
// flight as an acked cell has. It answers the commands of `worker.ts`, and runs from source.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Arguments: address, CA file, topic, its replicas (leader first), and `fsync` or `default`. */
public class KafkaLoad {
  /** Until the JVMs have compiled the hot paths; later workloads share most of them. */
  static final int FIRST_WARM_UP_ROUNDS = 25;
  static final int WARM_UP_ROUNDS = 5;
  /** Just below the default limit of a request. */
  static final int MAX_BATCH_BYTES = 1_000_000;
  static final ObjectMapper JSON = new ObjectMapper();

  final KafkaProducer<byte[], byte[]> producer;
  final ProducerRecord<byte[], byte[]> record;
  final int batch;
  final int inFlight;
  final long durationNanos;
  /** Time between two records at a fixed rate; 0 when records wait for acknowledgements. */
  final long intervalNanos;
  /** Written by the producer's one sender thread, and read once it has returned all permits. */
  long[] latencies = new long[1 << 20];
  int completed;

  KafkaLoad(Map<String, Object> connection, String topic, JsonNode cell) {
    record = new ProducerRecord<>(topic, 0, null, new byte[cell.get("payloadBytes").asInt()]);
    batch = cell.path("batch").asInt(1);
    int rate = cell.path("ratePerSecond").asInt(0);
    intervalNanos = rate == 0 ? 0 : 1_000_000_000 / rate;
    inFlight = rate == 0 ? cell.get("inFlight").asInt() * batch : 1 << 20;
    durationNanos = cell.get("durationMs").asLong() * 1_000_000;
    var settings = new HashMap<>(connection);
    settings.put("acks", "all");
    // A partition is fastest with few, large batches: one is full when everything is in flight.
    int bytes = inFlight * record.value().length;
    settings.put("batch.size", rate > 0 ? 16_384 : Math.min(bytes, MAX_BATCH_BYTES));
    settings.put("linger.ms", inFlight == 1 || rate > 0 ? 0 : 5);
    producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /** One round, as a `LoadResult`. */
  Map<String, Object> run() {
    var permits = new Semaphore(inFlight);
    completed = 0;
    int expected = 0;
    long started = System.nanoTime();
    for (; expected % batch != 0 || System.nanoTime() - started < durationNanos; expected++) {
      if (expected % batch == 0) permits.acquireUninterruptibly(batch);
      long sent = intervalNanos == 0 ? System.nanoTime() : started + expected * intervalNanos;
      while (System.nanoTime() < sent) LockSupport.parkNanos(sent - System.nanoTime());
      producer.send(record, (metadata, error) -> {
        if (completed == latencies.length) latencies = Arrays.copyOf(latencies, 2 * completed);
        if (error == null) latencies[completed++] = System.nanoTime() - sent;
        permits.release();
      });
    }
    permits.acquireUninterruptibly(inFlight);
    double elapsedMs = (System.nanoTime() - started) / 1e6;
    Arrays.sort(latencies, 0, completed);
    return Map.of(
        "completed", completed,
        "expected", expected,
        "elapsedMs", elapsedMs,
        "p50Ms", latencies[completed / 2] / 1e6,
        "p99Ms", latencies[(int) (completed * 0.99)] / 1e6,
        "p999Ms", latencies[(int) (completed * 0.999)] / 1e6);
  }

  static void createTopic(Map<String, Object> connection, String name, String ids, boolean fsync)
      throws Exception {
    var replicas = Arrays.stream(ids.split(",")).map(Integer::valueOf).toList();
    var settings = new HashMap<String, String>();
    settings.put("min.insync.replicas", String.valueOf(replicas.size() / 2 + 1));
    if (fsync) settings.put("flush.messages", "1");
    try (var admin = Admin.create(connection)) {
      while (admin.describeCluster().nodes().get().size() < replicas.size()) Thread.sleep(100);
      admin.createTopics(List.of(new NewTopic(name, Map.of(0, replicas)).configs(settings)))
          .all().get();
    }
  }

  public static void main(String[] args) throws Exception {
    Map<String, Object> connection = Map.of(
        "bootstrap.servers", args[0],
        "security.protocol", "SSL",
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", args[1]);
    createTopic(connection, args[2], args[3], args[4].equals("fsync"));
    System.out.println("{\"ready\":true}");
    var input = new BufferedReader(new InputStreamReader(System.in));
    KafkaLoad load = null;
    for (String line; (line = input.readLine()) != null;) {
      Map<String, Object> answer = Map.of("ok", true);
      try {
        var command = JSON.readTree(line);
        switch (command.get("op").asText()) {
          case "prepare" -> {
            int rounds = load == null ? FIRST_WARM_UP_ROUNDS : WARM_UP_ROUNDS;
            load = new KafkaLoad(connection, args[2], command.get("cell"));
            while (rounds-- > 0) load.run();
          }
          case "run" -> answer = load.run();
          default -> load.producer.close();
        }
      } catch (Exception error) {
        answer = Map.of("error", error.toString());
      }
      System.out.println(JSON.writeValueAsString(answer));
    }
    System.exit(0);
  }
}
