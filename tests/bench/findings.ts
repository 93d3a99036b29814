// What the figures mean: the part of the performance page that people write. What was tried without
// a gain belongs into commits.

/** Markdown below the table's explanation. */
export const FINDINGS = `## Where the time goes

Shares of the CPU time of each process under full load, by \`perf\`. The runtime is QUIC with its
encryption and the web streams around it; our code is what this repository compiles to.

| | | runtime | copies and allocation | kernel | our code | collecting garbage |
| --- | --- | ---: | ---: | ---: | ---: | ---: |
| \`ingest-256x64\` | broker | 59 % | 19 % | 15 % | 6 % | 1 % |
| | client | 58 % | 13 % | 20 % | 8 % | 2 % |
| \`fanout-10-256x64\` | broker | 62 % | 18 % | 15 % | 1 % | 4 % |
| | client | 62 % | 18 % | 11 % | 5 % | 4 % |
| \`fanout-10-4096x64\` | broker | 59 % | 23 % | 17 % | 1 % | 0 % |
| | client | 55 % | 20 % | 10 % | 4 % | 11 % |
| \`acked-pipelined-256\` | broker | 52 % | 9 % | 14 % | 18 % | 6 % |
| | client | 55 % | 5 % | 15 % | 22 % | 2 % |
| \`cache-get-256-32\` | broker | 54 % | 8 % | 20 % | 18 % | 1 % |
| | client | 48 % | 8 % | 22 % | 19 % | 2 % |

Our code copies a payload byte three times from publisher to subscriber: into the frame, into the
envelope that all subscribers and the ring share, into memory that the application may keep. 32
cache requests in flight leave in 1.1 writes and arrive in as many reads. Of a cache put of 256
bytes the broker spends a sixth of its time in our code, of one of 4 KiB a twentieth.

So large payloads go no faster than QUIC does here, and from 1 KiB on bare QUIC itself, \`raw\`, is
behind NATS over TLS: it takes more core time for a delivery. With 64 KiB to ten subscribers it
delivers half as much as NATS. Beside Redis, which encrypts nothing here, bare QUIC answers 0.5 to
1.0 times as many gets and 0.7 to 1.6 times as many puts. One core is the limit there. A stream or
cache that needs more than one has several shards, and the workers of a broker or the brokers of a
cluster share them.

An idle subscription takes 20 KiB, an idle stream over bare QUIC 13. Of that V8 has 5 KiB of
objects, 3 of them the engine's own. Right after a crowd of them came it is 27 KiB: V8 has made room
for new objects, and gives it back after half a minute.

Under full load for five minutes the broker's memory stays where it is: between 179 and 185 MiB
while records of 256 bytes go to ten subscribers, and with storage, after the first two minutes,
between 211 and 230 MiB (\`deno run -A tests/bench/steady_memory.ts\`).

## Workers

A broker with several workers has an event loop for each. \`deno task bench-workers\` fills shards
of one stream with records of 256 bytes in batches of 64, from two clients that share the two cores
of this machine with the broker. Records per second:

| | 1 worker | 2 workers |
| --- | ---: | ---: |
| in memory | 385 000 | 463 000 |
| on the device | 203 000 | 253 000 |

With two workers both cores are busy all the time. A record costs the broker as much core time as
with one, 2.1 us in memory and 4.3 to 4.6 us on the device, so nothing is lost to their number.
More than two cores have not been tried.

## The client in Node and Bun

Their QUIC is native code that a JavaScript driver drives, packet by packet; Deno's is built in.
\`deno task bench-runtimes\`, records of 256 bytes in memory:

| | batches of 64, records/s | one in flight |
| --- | ---: | ---: |
| Deno | 508 000 | 0.21 ms |
| Node 20 | 195 000 | 0.29 ms |
| Bun 1.5 | 274 000 | 0.23 ms |

## What durability costs

An acknowledged record of a durable stream is on the device. What can be had of that depends on the
machine as a whole, because load, broker and disk share its cores; \`raw (fsync)\` shows it: bare
QUIC, whose server writes what it gets to a file and answers after one sync for everything that has
come meanwhile. It lies well below both \`raw\` and \`disk (fsync)\`, and is what the \`durable-*\`
rows are to be held against.

In a run by themselves, broker and client together took 2.0 us for a record of 256 bytes in memory.
Writing and syncing bare bytes added 0.7 us, headers and checksums of the log 0.3 us. With both
cores busy that allows two thirds of the in-memory rate at best; between 0.5 and 0.6 is reached.

A sync of an appended file costs about 0.25 ms here. One record in flight waits for one of them,
many share one. A log that nobody writes to syncs nothing. A start reads the newest segment of each
log in full; \`recovery\` is a single segment of 2 GiB.

The broker's time for a durable record of 256 bytes, by \`perf\`: 38 % in the runtime, most of it
QUIC, 22 % in the kernel (half of it writing to the page cache), 12 % syncing, 14 % encoding and
checksums, 7 % collecting garbage. Of a record of 4 KiB our own code takes a tenth.

## Queues

A record that is worked on costs a claim, an ack and its share of a synced cursor. Measured with
\`deno task bench-queue\` and 256-byte jobs, server and workers on the same two cores. Jobs per
second of who takes many at a time, in one run:

| | 1 consumer | 8 | 64 |
| --- | ---: | ---: | ---: |
| felix, the client's worker | 28 400 | 29 000 | 29 000 |
| felix, polls of 32 with an ack each | 14 500 | 31 800 | 31 200 |
| pg-boss on PostgreSQL, fetches of 32 | 3 100 | 5 300 | 5 400 |

Of who takes one job at a time, each line with what is on the device at the ack
(\`deno task bench-queue work --trials 3 --queue "polls of 1 ,BullMQ"\`, medians):

| | 1 consumer | 8 | 64 |
| --- | ---: | ---: | ---: |
| felix (fsync) | 1 150 | 6 900 | 15 100 |
| the same, the next poll sent with the ack | 1 530 | 7 200 | 18 000 |
| BullMQ (fsync) | 1 810 | 5 600 | 7 500 |
| felix (fsync 250 ms), \`FELIX_GROUP_ACK_FSYNC=periodic\` | 2 140 | 10 200 | 17 000 |
| the same, the next poll sent with the ack | 3 020 | 10 400 | 17 000 |
| BullMQ (fsync 1 s) | 4 080 | 10 300 | 9 100 |

One consumer is behind BullMQ, whose answer to an ack brings the next job. A loop that waits for
its ack before it polls takes two round trips a job. One that sends both together takes one, over
QUIC where Redis has plain TCP: six tenths of the time of both processes are then the runtime's and
the kernel's, and no function of ours takes a fiftieth. \`poll\` asks for nothing ahead by itself:
such a job would have to be taken back as soon as another consumer waits, without counting as an
attempt, which the protocol has no words for.

From publish to a waiting worker p50 is 1.7 ms and p99 3.3 ms (BullMQ 1.8 and 4.3 ms); without a
sync before the publish is acknowledged 1.3 and 2.6 ms (BullMQ 1.3 and 4.1 ms).

A group that nobody uses costs 275 bytes of memory, a hundred thousand of them on one stream 28 MB.
A poll with an ack takes 0.67 ms alone and 0.78 ms beside them. A million consumers that came and
went leave half a megabyte
(\`deno run -A --v8-flags=--expose-gc broker/core/groups/testing/idle_groups.ts\`).

## Copies

A stream with three copies on three brokers, beside JetStream with three replicas on three servers
and the same stream with one copy. All of them, and whoever publishes, share the two cores of this
machine (\`deno task bench-copies --rounds 3\`). Records per second:

| | felix | beside JetStream (synced in 2 min) | beside JetStream (fsync) | one copy |
| --- | ---: | ---: | ---: | ---: |
| 256 B in batches of 64, 16 in flight | 60 700 | 1.5x | 2.2x | 246 000 |
| 4 KiB likewise | 9 000 | 0.6x | 0.9x | 31 500 |
| 256 B, one in flight | 500 | 0.4x | 1.1x | 1 300 |
| 256 B, 256 in flight | 32 400 | 2.6x | 3.5x | 91 700 |

An acknowledged record is on the device of two brokers, which sync it at the same time: one record
in flight waits 1.7 ms, of which the sync is a third. Otherwise encryption is the limit. A record
goes over QUIC three times, once to the leader and twice from there, at 6 to 7 ms of core time a
megabyte for the sender and 10 to 11 for the receiver, each two to four times as much as TLS over
TCP takes. For a record with copies the leader needs 2.4 to 3.1 times the core time of one without;
our own code is a third of it.

With default settings a publisher goes on 3.7 to 4.6 s after the broker that led its stream was
killed (median of runs of 4 to 10 kills; worst 4.8 s): the next one serves after 1.8 s, the rest is
the time after which QUIC gives up a silent peer. When the broker is stopped in order the pause is
0.2 to 0.5 s (worst 0.7 s), and no publish fails
(\`deno run -A tests/cluster/replication/fail_over.ts\`).

Three brokers with 10,000 replicated shards and nothing to do take 4 % of a core and 280 MiB each;
with one shard it is 2 % and 95 MiB. A record costs no more among 10,000 shards than beside none.
When a broker that leads 3,300 of them is killed, the last of these is served again after 15 s: each
costs the other two 4 ms of core time, and here they share two cores
(\`deno run -A tests/cluster/replication/scale.ts --shards 10000\`). A cache of a million keys is
read again 3.2 s after its leader was killed. Just filled, it takes two brokers 500 MiB each and one
1.3 GiB, nearly half of it garbage (\`--keys 1000000\`).

Half an hour of each kind of faults under load, on a machine that was busy with other things
(\`deno task history --nemesis NAME --seconds 1800 --seed N\`):

| nemesis | seed | operations | faults | longest outage | violations |
| --- | ---: | ---: | ---: | ---: | ---: |
| \`process\` | 1 | 197 168 | 178 | 7.6 s | 0 |
| \`all\` | 2 | 170 712 | 192 | 8.0 s | 0 |
| \`adversarial\` | 3 | 129 088 | 160 | 16.7 s | 0 |
| \`control\` | 4 | 269 064 | 167 | 2.9 s | 0 |`;
