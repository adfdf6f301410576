"""confluent-kafka (librdkafka) logs in by everything it has, and stays for several sessions."""

import time

import confluent_kafka
from confluent_kafka import Consumer, KafkaException, Producer

from logins import PASSWORD, USER, bootstrap, check_all, file, stays, suite, token

# The consumer protocol of KIP-848 came with this one.
NEXT_GENERATION = confluent_kafka.libversion()[1] >= 0x020C0000


def settings(login):
    common = {
        "bootstrap.servers": bootstrap(login),
        "ssl.ca.location": file("authority.pem"),
        "security.protocol": "SSL" if login in ("TLS", "certificate") else "SASL_SSL",
    }
    if login == "certificate":
        common.update({"ssl.certificate.location": file("client.pem"), "ssl.key.location": file("client.key")})
    elif login == "OAUTHBEARER":
        common.update({"sasl.mechanisms": login, "oauth_cb": lambda _: (token(), time.time() + 3600)})
    elif login != "TLS":
        common.update({"sasl.mechanisms": login, "sasl.username": USER, "sasl.password": PASSWORD})
    return common


def logs_in(login):
    topic = suite.name(login)
    errors = []
    producer = Producer(settings(login))
    group = {"group.id": topic, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 100}
    if NEXT_GENERATION:
        group["group.protocol"] = "consumer"
    consumer = Consumer({**settings(login), **group})
    consumer.subscribe([topic])

    def send(value):
        producer.produce(topic, value, on_delivery=lambda error, _: error and errors.append(error))
        assert producer.flush(20) == 0, "no answer"
        assert not errors, errors

    def receive():
        messages = consumer.consume(100, 0.1)
        for message in messages:
            if message.error():
                raise KafkaException(message.error())
        return [message.value() for message in messages]

    stays(login, send, receive)
    consumer.close()


check_all(logs_in)
