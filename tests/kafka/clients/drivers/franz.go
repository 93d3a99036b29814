// Drives franz-go for rebalance.ts: raw Snappy, idempotence, cooperative groups, and a token as the
// password.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect(options ...kgo.Opt) *kgo.Client {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(os.Getenv("KAFKA_CA_FILE"))))
	return must(kgo.NewClient(append(options,
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.DialTLSConfig(&tls.Config{RootCAs: roots}),
		kgo.SASL(plain.Auth{User: os.Getenv("KAFKA_USER"), Pass: os.Getenv("KAFKA_TOKEN")}.AsMechanism()),
	)...))
}

func produce(topic, file string) {
	client := connect(kgo.ProducerBatchCompression(kgo.SnappyCompression()))
	defer client.Close()
	headers := []kgo.RecordHeader{
		{Key: "source", Value: []byte("test")},
		{Key: "trace", Value: []byte("1")},
	}
	var records []*kgo.Record
	for _, line := range strings.Fields(string(must(os.ReadFile(file)))) {
		key, value, _ := strings.Cut(line, ",")
		record := &kgo.Record{Topic: topic, Key: []byte(key), Headers: headers}
		if value != "" {
			record.Value = []byte(value)
		}
		records = append(records, record)
	}
	if err := client.ProduceSync(context.Background(), records...).FirstErr(); err != nil {
		log.Fatal(err)
	}
}

func consume(topic, group string) {
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	client := connect(
		kgo.ConsumeTopics(topic),
		kgo.ConsumerGroup(group),
		kgo.Balancers(kgo.CooperativeStickyBalancer()),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, added map[string][]int32) {
			fmt.Fprintln(os.Stderr, "assigned:", added[topic])
		}),
	)
	defer client.Close()
	for {
		fetches := client.PollFetches(running)
		if running.Err() != nil {
			return
		}
		if err := fetches.Err(); err != nil {
			log.Fatal(err)
		}
		fetches.EachRecord(func(record *kgo.Record) {
			fields := []string{string(record.Key), "NULL"}
			if record.Value != nil {
				fields[1] = string(record.Value)
			}
			for _, header := range record.Headers {
				fields = append(fields, header.Key+"="+string(header.Value))
			}
			fmt.Println(strings.Join(fields, ","))
		})
	}
}

func main() {
	commands := map[string]func(string, string){"produce": produce, "consume": consume}
	commands[os.Args[1]](os.Args[2], os.Args[3])
}
