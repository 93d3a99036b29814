// A Streams application for streams.ts: counts the numbers in a topic by their last digit, and
// prints each new count. Its store is in memory, so every start restores it from the changelog.

import java.nio.file.*;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

public class Count {
  public static void main(String[] args) throws Exception {
    var settings = new Properties();
    settings.load(Files.newBufferedReader(Path.of("java.properties")));
    settings.put("application.id", "count");
    settings.put("state.dir", "streams-state");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    settings.put("commit.interval.ms", "500");
    settings.put("repartition.purge.interval.ms", "1000");
    // Streams does not leave its group: the next start waits until the session has expired.
    settings.put("session.timeout.ms", "10000");

    var builder = new StreamsBuilder();
    builder.<String, String>stream("numbers")
        .groupBy((key, number) -> number.substring(number.length() - 1), Grouped.as("digits"))
        .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
        .toStream()
        .foreach((digit, count) -> System.out.println(digit + " " + count));
    var streams = new KafkaStreams(builder.build(), settings);
    Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
    streams.start();
  }
}
