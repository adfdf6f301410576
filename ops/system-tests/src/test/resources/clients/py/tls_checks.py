"""Debian's Python clients over TLS with certificates of their own; the third argument is the folder that has those."""

import os
import time

from confluent_kafka import Consumer, KafkaError, Producer
from kafka import KafkaConsumer, KafkaProducer
from kafka.errors import KafkaError as KafkaPythonError

from checks import Suite, same

suite = Suite()
VALUES = [os.urandom(2000) for _ in range(300)]


def file(name):
    return os.path.join(suite.phase, name)


def confluent(**config):
    return {
        "bootstrap.servers": suite.bootstrap,
        "security.protocol": "SSL",
        "ssl.ca.location": file("authority.pem"),
        **{key if key.endswith("_cb") else key.replace("_", "."): value for key, value in config.items()},
    }


def confluent_kafka_produces_and_consumes():
    own = {"ssl_certificate_location": file("client.pem"), "ssl_key_location": file("client.key")}
    topic = suite.name("confluent")
    producer = Producer(confluent(**own))
    for value in VALUES:
        producer.produce(topic, value, partition=0)
    assert producer.flush(20) == 0
    consumer = Consumer(confluent(group_id=topic, auto_offset_reset="earliest", **own))
    consumer.subscribe([topic])
    found = []
    deadline = time.monotonic() + 25
    while len(found) < len(VALUES) and time.monotonic() < deadline:
        found.extend(message.value() for message in consumer.consume(500, 1) if message.error() is None)
    consumer.close()
    same(VALUES, found)


def confluent_kafka_is_refused_without_a_certificate():
    errors = []
    producer = Producer(confluent(error_cb=errors.append))
    deadline = time.monotonic() + 20
    while not errors and time.monotonic() < deadline:
        producer.poll(0.1)
    assert errors[0].code() in (KafkaError._SSL, KafkaError._TRANSPORT, KafkaError._ALL_BROKERS_DOWN), errors


def kafka_python(**config):
    return {
        "bootstrap_servers": suite.bootstrap,
        "security_protocol": "SSL",
        "ssl_cafile": file("authority.pem"),
        **config,
    }


def kafka_python_produces_and_consumes():
    own = {"ssl_certfile": file("client.pem"), "ssl_keyfile": file("client.key")}
    topic = suite.name("python")
    producer = KafkaProducer(**kafka_python(acks="all", **own))
    for sent in [producer.send(topic, value, partition=0) for value in VALUES]:
        sent.get(20)
    producer.close()
    consumer = KafkaConsumer(topic, **kafka_python(auto_offset_reset="earliest", consumer_timeout_ms=20000, **own))
    found = []
    for message in consumer:
        found.append(message.value)
        if len(found) == len(VALUES):
            break
    consumer.close()
    same(VALUES, found)


def kafka_python_is_refused_without_a_certificate():
    try:
        KafkaProducer(**kafka_python(api_version_auto_timeout_ms=3000, max_block_ms=3000))
    except (KafkaPythonError, OSError):
        return
    raise AssertionError("it was let in")


for each in (
    confluent_kafka_produces_and_consumes,
    confluent_kafka_is_refused_without_a_certificate,
    kafka_python_produces_and_consumes,
    kafka_python_is_refused_without_a_certificate,
):
    suite.check(each)
suite.end()
