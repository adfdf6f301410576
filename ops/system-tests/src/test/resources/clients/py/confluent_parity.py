"""The operations of parity/libraries.txt by librdkafka."""

from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, KafkaException, Producer
from confluent_kafka import TopicCollection, TopicPartition, admin

from parity import BOOTSTRAP, PASSWORD, SASL_BOOTSTRAP, SECONDS, USER, serve

BASE = {"bootstrap.servers": BOOTSTRAP, "client.id": "parity"}


def only(futures):
    (future,) = futures.values()
    return future.result(SECONDS)


def deliver(producer, topic, **record):
    reports = []
    # Without this, a producer that is connected looks for a new topic only once a second.
    producer.list_topics(topic, SECONDS)
    producer.produce(topic, partition=0, on_delivery=lambda *report: reports.append(report), **record)
    producer.flush(SECONDS)
    error, message = reports[0]
    if error:
        raise KafkaException(error)
    return message.offset()


def acl(kind, topic):
    resource = admin.ResourceType.TOPIC, topic, admin.ResourcePatternType.LITERAL
    return kind(*resource, "User:" + USER, "*", admin.AclOperation.READ, admin.AclPermissionType.ALLOW)


class Driver:
    def __init__(self):
        self.admin = admin.AdminClient(BASE)
        self.consumer = None
        self.producers = {}

    def cluster(self):
        cluster = self.admin.describe_cluster(include_authorized_operations=True).result(SECONDS)
        return sorted(node.id for node in cluster.nodes), cluster.authorized_operations

    def create_topic(self, topic, partitions, replicas, key, value):
        return only(self.admin.create_topics([admin.NewTopic(topic, partitions, replicas, config={key: str(value)})]))

    def list_topics(self, prefix):
        return sorted(name for name in self.admin.list_topics(timeout=SECONDS).topics if name.startswith(prefix))

    def describe_topic(self, topic):
        found = only(self.admin.describe_topics(TopicCollection([topic]), include_authorized_operations=True))
        return [(p.id, len(p.replicas), len(p.isr)) for p in found.partitions], found.authorized_operations

    def add_partitions(self, topic, total):
        return only(self.admin.create_partitions([admin.NewPartitions(topic, total)]))

    def delete_topic(self, topic):
        return only(self.admin.delete_topics([topic]))

    def describe_config(self, topic, key):
        entry = only(self.admin.describe_configs([admin.ConfigResource("topic", topic)]))[key]
        return entry.value, entry.source, entry.is_default, entry.is_read_only, entry.synonyms

    def set_config(self, topic, key, value):
        entry = admin.ConfigEntry(key, str(value), incremental_operation=admin.AlterConfigOpType.SET)
        resource = admin.ConfigResource("topic", topic, incremental_configs=[entry])
        return only(self.admin.incremental_alter_configs([resource]))

    def create_acl(self, topic):
        return only(self.admin.create_acls([acl(admin.AclBinding, topic)]))

    def list_acls(self, topic):
        return self.admin.describe_acls(acl(admin.AclBindingFilter, topic)).result(SECONDS)

    def delete_acls(self, topic):
        return only(self.admin.delete_acls([acl(admin.AclBindingFilter, topic)]))

    def produce(self, topic, codec, key, size, time):
        producer = Producer({**BASE, "compression.type": codec})
        key = None if key == "-" else key
        return deliver(producer, topic, key=key, value="x" * size, timestamp=time, headers={"codec": codec})

    def produce_as_user(self, topic):
        login = {"sasl.mechanism": "PLAIN", "sasl.username": USER, "sasl.password": PASSWORD}
        producer = Producer({"bootstrap.servers": SASL_BOOTSTRAP, "security.protocol": "SASL_PLAINTEXT", **login})
        return deliver(producer, topic, key=USER, value=USER)

    def offset(self, topic, time):
        ends = {-2: admin.OffsetSpec.earliest(), -1: admin.OffsetSpec.latest()}
        spec = ends[time] if time < 0 else admin.OffsetSpec.for_timestamp(time)
        return vars(only(self.admin.list_offsets({TopicPartition(topic, 0): spec})))

    def delete_records(self, topic, offset):
        return only(self.admin.delete_records([TopicPartition(topic, 0, offset)])).low_watermark

    def join(self, group, topic, protocol="classic"):
        reading = {"auto.offset.reset": "earliest", "enable.auto.commit": False, "fetch.wait.max.ms": 50}
        self.consumer = Consumer({**BASE, **reading, "group.id": group, "group.protocol": protocol})
        self.consumer.subscribe([topic])

    def join_by_heartbeat(self, group, topic):
        self.join(group, topic, "consumer")

    def poll(self, count):
        records = self.consumer.consume(count, SECONDS)
        assert [record.error() for record in records] == [None] * count
        return [(r.offset(), r.key(), r.value(), r.timestamp(), r.headers(), r.leader_epoch()) for r in records]

    def commit(self, topic, offset):
        return self.consumer.commit(offsets=[TopicPartition(topic, 0, offset, "note")], asynchronous=False)

    def leave(self, _group):
        self.consumer.close()

    def describe_group(self, group):
        found = only(self.admin.describe_consumer_groups([group]))
        members = [(m.member_id, m.client_id, m.host, m.assignment.topic_partitions) for m in found.members]
        return found.state, found.type, found.partition_assignor, members

    def list_groups(self, prefix):
        listed = self.admin.list_consumer_groups().result(SECONDS)
        return sorted((g.group_id, g.state, g.type) for g in listed.valid if g.group_id.startswith(prefix))

    def committed(self, group, topic):
        asked = ConsumerGroupTopicPartitions(group, [TopicPartition(topic, 0)])
        found = only(self.admin.list_consumer_group_offsets([asked]))
        return [(p.offset, p.metadata, p.error) for p in found.topic_partitions]

    def set_offset(self, group, topic, offset):
        wanted = ConsumerGroupTopicPartitions(group, [TopicPartition(topic, 0, offset)])
        return only(self.admin.alter_consumer_group_offsets([wanted])).topic_partitions

    def delete_group(self, group):
        return only(self.admin.delete_consumer_groups([group]))

    def begin(self, who, transactional_id):
        if who not in self.producers:
            self.producers[who] = Producer({**BASE, "transactional.id": transactional_id})
            self.producers[who].init_transactions(SECONDS)
        self.producers[who].begin_transaction()

    def send(self, who, topic, value):
        return deliver(self.producers[who], topic, value=value)

    def send_offset(self, who, topic, offset, _group):
        member = self.consumer.consumer_group_metadata()
        self.producers[who].send_offsets_to_transaction([TopicPartition(topic, 0, offset)], member, SECONDS)

    def end(self, who, how):
        getattr(self.producers[who], how + "_transaction")(SECONDS)


serve(Driver(), KafkaException, lambda error: error.args[0].name())
