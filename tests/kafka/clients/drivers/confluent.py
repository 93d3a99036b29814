"""Drives confluent-kafka for rebalance.ts: zstd, idempotence, OAUTHBEARER, cooperative groups."""

import os
import signal
import sys
import time

from confluent_kafka import Consumer, Producer

CONNECTION = {
    "bootstrap.servers": os.environ["KAFKA_BROKERS"],
    "security.protocol": "SASL_SSL",
    "ssl.ca.location": os.environ["KAFKA_CA_FILE"],
    "sasl.mechanism": "OAUTHBEARER",
    "oauth_cb": lambda _: (os.environ["KAFKA_TOKEN"], time.time() + 600),
}


def produce(topic, file):
    producer = Producer({**CONNECTION, "compression.type": "zstd", "enable.idempotence": True})
    results = []
    with open(file) as lines:
        for line in lines:
            key, value = line.rstrip("\n").split(",")
            producer.produce(
                topic,
                key=key,
                value=value or None,
                headers=[("source", "test"), ("trace", "1")],
                on_delivery=lambda error, _: results.append(error),
            )
    producer.flush()
    sys.exit(next((str(error) for error in results if error), 0))


def consume(topic, group, _member, settings=None):
    settings = settings or {"partition.assignment.strategy": "cooperative-sticky"}
    consumer = Consumer(
        {**CONNECTION, **settings, "group.id": group, "auto.offset.reset": "earliest"}
    )
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    consumer.subscribe(
        [topic],
        on_assign=lambda _, new: print("assigned:", *(p.partition for p in new), file=sys.stderr),
    )
    try:
        while True:
            record = consumer.poll(0.2)
            if record is None:
                continue
            if record.error():
                sys.exit(str(record.error()))
            value = "NULL" if record.value() is None else record.value().decode()
            headers = (f"{name}={data.decode()}" for name, data in record.headers())
            print(record.key().decode(), value, *headers, sep=",", flush=True)
    finally:
        consumer.close()


def transact():
    producer = Producer({**CONNECTION, "transactional.id": "payments"})
    producer.init_transactions(600)


def consume_new_protocol(topic):
    consume(topic, "modern", None, {"group.protocol": "consumer"})


COMMANDS = {
    "produce": produce,
    "consume": consume,
    "transact": transact,
    "consume-new-protocol": consume_new_protocol,
}
COMMANDS[sys.argv[1]](*sys.argv[2:])
