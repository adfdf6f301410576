"""kafka-python logs in by everything it has, and stays for several sessions."""

from kafka import KafkaConsumer, KafkaProducer
from kafka.oauth import AbstractTokenProvider

from logins import PASSWORD, USER, bootstrap, check_all, file, stays, suite, token


class Held(AbstractTokenProvider):
    def token(self):
        return token()


def settings(login):
    common = {
        "bootstrap_servers": bootstrap(login),
        "ssl_cafile": file("authority.pem"),
        "security_protocol": "SSL" if login in ("TLS", "certificate") else "SASL_SSL",
        # Else it asks for the version on a connection of its own, once for each client.
        "api_version": (2, 5, 0),
    }
    if login == "certificate":
        common.update(ssl_certfile=file("client.pem"), ssl_keyfile=file("client.key"))
    elif login == "OAUTHBEARER":
        common.update(sasl_mechanism=login, sasl_oauth_token_provider=Held())
    elif login != "TLS":
        common.update(sasl_mechanism=login, sasl_plain_username=USER, sasl_plain_password=PASSWORD)
    return common


def logs_in(login):
    topic = suite.name(login)
    # It cannot log in again on a connection, and by default it gives a record up when that ends.
    producer = KafkaProducer(**settings(login), acks="all", retries=10)
    consumer = KafkaConsumer(topic, **settings(login), group_id=topic, auto_offset_reset="earliest")

    def send(value):
        producer.send(topic, value).get(20)

    def receive():
        return [message.value for messages in consumer.poll(100).values() for message in messages]

    stays(login, send, receive)
    producer.close()
    consumer.close()


check_all(logs_in)
