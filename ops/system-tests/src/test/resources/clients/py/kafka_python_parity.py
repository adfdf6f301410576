"""The operations of parity/libraries.txt by kafka-python."""

from contextlib import closing

from kafka import KafkaConsumer, KafkaProducer, OffsetAndMetadata, TopicPartition, admin, errors

from parity import BOOTSTRAP, PASSWORD, SASL_BOOTSTRAP, SECONDS, USER, serve

# Left to itself, the library gives a broker two seconds to tell its version.
BASE = {"bootstrap_servers": BOOTSTRAP, "client_id": "parity", "api_version": (2, 5, 0)}


def checked(resources):
    """The library hands on the error codes of config resources without looking at them."""
    (resource,) = resources
    if resource[0]:
        raise errors.for_code(resource[0])()
    return resource


def deliver(settings, topic, **record):
    with closing(KafkaProducer(**{**BASE, **settings}, acks="all")) as producer:
        return producer.send(topic, partition=0, **record).get(SECONDS).offset


def acl(kind, topic):
    resource = admin.ResourcePattern(admin.ResourceType.TOPIC, topic)
    return kind("User:" + USER, "*", admin.ACLOperation.READ, admin.ACLPermissionType.ALLOW, resource)


class Driver:
    def __init__(self):
        self.admin = admin.KafkaAdminClient(**BASE)
        self.consumer = None

    def cluster(self):
        return sorted((broker["node_id"], broker["rack"]) for broker in self.admin.describe_cluster()["brokers"])

    def create_topic(self, topic, partitions, replicas, key, value):
        return self.admin.create_topics([admin.NewTopic(topic, partitions, replicas, topic_configs={key: str(value)})])

    def list_topics(self, prefix):
        return sorted(name for name in self.admin.list_topics() if name.startswith(prefix))

    def describe_topic(self, topic):
        (found,) = self.admin.describe_topics([topic])
        return sorted((p["partition"], p["error_code"], len(p["replicas"]), len(p["isr"])) for p in found["partitions"])

    def add_partitions(self, topic, total):
        return self.admin.create_partitions({topic: admin.NewPartitions(total)})

    def delete_topic(self, topic):
        return self.admin.delete_topics([topic])

    def describe_config(self, topic, key):
        (answer,) = self.admin.describe_configs([admin.ConfigResource("topic", topic, {key: None})], True)
        return checked(answer.resources)[2:]

    def set_config(self, topic, key, value):
        return checked(self.admin.alter_configs([admin.ConfigResource("topic", topic, {key: str(value)})]).resources)

    def create_acl(self, topic):
        return self.admin.create_acls([acl(admin.ACL, topic)])

    def list_acls(self, topic):
        return self.admin.describe_acls(acl(admin.ACLFilter, topic))

    def delete_acls(self, topic):
        return self.admin.delete_acls([acl(admin.ACLFilter, topic)])

    def produce(self, topic, codec, key, size, time):
        settings = {"compression_type": None if codec == "none" else codec}
        key = None if key == "-" else key.encode()
        headers = [("codec", codec.encode())]
        return deliver(settings, topic, key=key, value=b"x" * size, timestamp_ms=time, headers=headers)

    def produce_as_user(self, topic):
        login = {"sasl_mechanism": "PLAIN", "sasl_plain_username": USER, "sasl_plain_password": PASSWORD}
        settings = {"bootstrap_servers": SASL_BOOTSTRAP, "security_protocol": "SASL_PLAINTEXT", **login}
        return deliver(settings, topic, key=USER.encode(), value=USER.encode())

    def offset(self, topic, time):
        partition = TopicPartition(topic, 0)
        with closing(KafkaConsumer(**BASE)) as consumer:
            ask = {-2: consumer.beginning_offsets, -1: consumer.end_offsets}.get(time, consumer.offsets_for_times)
            return ask({partition: time})[partition]

    def join(self, group, topic):
        reading = {"auto_offset_reset": "earliest", "enable_auto_commit": False, "fetch_max_wait_ms": 50}
        self.consumer = KafkaConsumer(topic, **BASE, **reading, group_id=group, session_timeout_ms=45000)

    def poll(self, count):
        return [next(self.consumer) for _ in range(count)]

    def commit(self, topic, offset):
        self.consumer.commit({TopicPartition(topic, 0): OffsetAndMetadata(offset, "note")})

    def leave(self, _group):
        self.consumer.close()

    def describe_group(self, group):
        return self.admin.describe_consumer_groups([group])

    def list_groups(self, prefix):
        return sorted(group for group in self.admin.list_consumer_groups() if group[0].startswith(prefix))

    def committed(self, group, topic):
        return list(self.admin.list_consumer_group_offsets(group, partitions=[TopicPartition(topic, 0)]).values())

    def delete_group(self, group):
        ((_, error),) = self.admin.delete_consumer_groups([group])
        if error is not errors.NoError:
            raise error()


serve(Driver(), errors.BrokerResponseError, lambda error: type(error).__name__)
