// The JetStream load with NATS's Go client, its fastest: acked cells over TLS. It answers the
// commands of worker.ts. With the argument "atomic", a batch is one of JetStream's atomic batches;
// otherwise it is that many asynchronous publishes.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const subject = "bench.records"

type command struct {
	Op   string
	Cell struct {
		PayloadBytes, Batch, InFlight, DurationMs, RatePerSecond int
	}
	Target struct {
		Hostname, CaFile string
		Port             int
	}
}

type load struct {
	command
	connection *nats.Conn
	stream     jetstream.JetStream
	payload    []byte
}

func prepare(asked command) (*load, error) {
	address := fmt.Sprintf("tls://%s:%d", asked.Target.Hostname, asked.Target.Port)
	connection, err := nats.Connect(address, nats.RootCAs(asked.Target.CaFile))
	if err != nil {
		return nil, err
	}
	asked.Cell.Batch = max(1, asked.Cell.Batch)
	stream, err := jetstream.New(connection, jetstream.WithPublishAsyncMaxPending(1<<20))
	return &load{asked, connection, stream, make([]byte, asked.Cell.PayloadBytes)}, err
}

// publish sends one batch and waits until all of it is acknowledged.
func (l *load) publish() error {
	if l.Cell.Batch > 1 && slices.Contains(os.Args, "atomic") {
		return l.publishAtomic()
	}
	acks := make([]jetstream.PubAckFuture, l.Cell.Batch)
	for at := range acks {
		var err error
		if acks[at], err = l.stream.PublishAsync(subject, l.payload); err != nil {
			return err
		}
	}
	for _, ack := range acks {
		select {
		case <-ack.Ok():
		case err := <-ack.Err():
			return err
		}
	}
	return nil
}

func (l *load) publishAtomic() error {
	id := nats.NewInbox()
	message := func(sequence int) *nats.Msg {
		header := nats.Header{"Nats-Batch-Id": {id}, "Nats-Batch-Sequence": {strconv.Itoa(sequence)}}
		return &nats.Msg{Subject: subject, Header: header, Data: l.payload}
	}
	for sequence := 1; sequence < l.Cell.Batch; sequence++ {
		if err := l.connection.PublishMsg(message(sequence)); err != nil {
			return err
		}
	}
	last := message(l.Cell.Batch)
	last.Header.Set("Nats-Batch-Commit", "1")
	reply, err := l.connection.RequestMsg(last, time.Minute)
	if err != nil {
		return err
	}
	var ack struct{ Count int }
	if json.Unmarshal(reply.Data, &ack) != nil || ack.Count != l.Cell.Batch {
		return errors.New(string(reply.Data))
	}
	return nil
}

// run measures one round, as a LoadResult.
func (l *load) run() (any, error) {
	var (
		calls     sync.WaitGroup
		lock      sync.Mutex
		latencies []float64
		failure   error
	)
	call := func(due time.Time) {
		err := l.publish()
		lock.Lock()
		defer lock.Unlock()
		latencies = append(latencies, time.Since(due).Seconds()*1000)
		if err != nil {
			failure = err
		}
	}
	started := time.Now()
	end := started.Add(time.Duration(l.Cell.DurationMs) * time.Millisecond)
	if rate := time.Duration(l.Cell.RatePerSecond); rate > 0 {
		for due := started; due.Before(end); due = due.Add(time.Second / rate) {
			time.Sleep(time.Until(due))
			calls.Go(func() { call(due) })
		}
	} else {
		for range l.Cell.InFlight {
			calls.Go(func() {
				for now := time.Now(); now.Before(end); now = time.Now() {
					call(now)
				}
			})
		}
	}
	calls.Wait()
	elapsed := time.Since(started)
	slices.Sort(latencies)
	percentile := func(p float64) float64 { return latencies[int(float64(len(latencies)-1)*p+0.5)] }
	records := len(latencies) * l.Cell.Batch
	return map[string]any{
		"completed": records, "expected": records, "elapsedMs": elapsed.Seconds() * 1000,
		"p50Ms": percentile(0.5), "p99Ms": percentile(0.99), "p999Ms": percentile(0.999),
	}, failure
}

func main() {
	output := json.NewEncoder(os.Stdout)
	output.Encode(map[string]bool{"ready": true})
	var prepared *load
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		var asked command
		var answer any = map[string]bool{"ok": true}
		err := json.Unmarshal(input.Bytes(), &asked)
		switch asked.Op {
		case "prepare":
			prepared, err = prepare(asked)
		case "run":
			answer, err = prepared.run()
		case "finish":
			prepared.connection.Close()
		}
		if err != nil {
			answer = map[string]string{"error": err.Error()}
		}
		output.Encode(answer)
	}
}
