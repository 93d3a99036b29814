// Kafka's own Java consumer as a view of one partition, with TLS. It stores a backlog, and works it
// off once for each line of its input, committing after every poll. It runs from source.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Arguments: address, CA file, the number of records, and the bytes of each. */
public class KafkaView {
  /** Until the JVMs have compiled the hot paths. */
  static final int WARM_UP_ROUNDS = 10;
  static final List<TopicPartition> PARTITION = List.of(new TopicPartition("events", 0));

  static void workOff(KafkaConsumer<byte[], byte[]> consumer, int records) {
    consumer.seek(PARTITION.get(0), 0);
    while (records > 0) {
      records -= consumer.poll(Duration.ofSeconds(1)).count();
      consumer.commitAsync();
    }
    consumer.commitSync();
  }

  public static void main(String[] args) throws Exception {
    int records = Integer.parseInt(args[2]);
    var payload = new byte[Integer.parseInt(args[3])];
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", args[0],
            "security.protocol", "SSL",
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", args[1],
            "batch.size", 262_144,
            "group.id", "view",
            "enable.auto.commit", false,
            // Otherwise the last fetch of a round would delay the first of the next.
            "fetch.max.wait.ms", 1);
    var writer = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(settings, writer, writer)) {
      for (int at = 0; at < records; at++) producer.send(new ProducerRecord<>("events", payload));
    }
    var reader = new ByteArrayDeserializer();
    try (var consumer = new KafkaConsumer<>(settings, reader, reader)) {
      consumer.assign(PARTITION);
      for (int round = 0; round < WARM_UP_ROUNDS; round++) workOff(consumer, records);
      var input = new BufferedReader(new InputStreamReader(System.in));
      System.out.println("{}");
      while (input.readLine() != null) {
        workOff(consumer, records);
        System.out.println("{}");
      }
    }
  }
}
