"""Writes and reads Avro with Confluent's client.

Usage: confluent.py write|read BROKER REGISTRY TOPIC

A record to write is a line with a Python tuple: the schema of the key or None, the key, the schema of the value, and
the value. A record that is read is printed as its key and its value.
"""

import datetime
import decimal
import sys
import uuid

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

NAMES = {"datetime": datetime, "Decimal": decimal.Decimal, "UUID": uuid.UUID}


def write(broker: str, registry: SchemaRegistryClient, topic: str) -> None:
    producer = Producer({"bootstrap.servers": broker})
    for line in sys.stdin:
        key_schema, key, schema, value = eval(line, NAMES)
        if key_schema:
            key = AvroSerializer(registry, key_schema)(key, SerializationContext(topic, MessageField.KEY))
        value = AvroSerializer(registry, schema)(value, SerializationContext(topic, MessageField.VALUE))
        producer.produce(topic, key=key, value=value)
    if producer.flush(30):
        sys.exit("records are left")


def read(broker: str, registry: SchemaRegistryClient, topic: str) -> None:
    consumer = Consumer({"bootstrap.servers": broker, "group.id": topic, "enable.partition.eof": True})
    consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING)])
    decode = AvroDeserializer(registry)
    while (message := consumer.poll(30)) is not None and not message.error():
        value = decode(message.value(), SerializationContext(topic, MessageField.VALUE))
        print(message.key(), *(f"{name}={member}" for name, member in value.items()), sep="|")
    consumer.close()


if __name__ == "__main__":
    verb, address, url, name = sys.argv[1:]
    {"write": write, "read": read}[verb](address, SchemaRegistryClient({"url": url}), name)
