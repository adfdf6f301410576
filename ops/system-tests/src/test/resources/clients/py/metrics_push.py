"""A producer of librdkafka that lives long enough to push its metrics a few times."""

import sys
import time

from confluent_kafka import Producer

bootstrap, name = sys.argv[1], sys.argv[2]
producer = Producer({"bootstrap.servers": bootstrap, "client.id": name, "enable.metrics.push": True})
producer.produce("words", b"hello")
left = producer.flush(30)
end = time.monotonic() + 3
while time.monotonic() < end:
    producer.poll(0.1)
print("ok pushed" if left == 0 else "FAIL pushed: %d not delivered" % left)
sys.exit(0 if left == 0 else 1)
