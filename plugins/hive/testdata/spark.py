"""Runs statements in Spark on a metastore: spark.py URI ZONE STATEMENTS. Prints the first column of each result as a line of JSON."""

import json
import sys
from importlib import import_module

uri, zone, statements = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
settings = {
    "spark.ui.enabled": "false",
    "spark.driver.host": "127.0.0.1",
    "spark.driver.bindAddress": "127.0.0.1",
    "spark.sql.session.timeZone": zone,
    "spark.hadoop.hive.metastore.uris": uri,
}
builder = import_module("pyspark.sql").SparkSession.builder
spark = builder.master("local[1]").config(map=settings).enableHiveSupport().getOrCreate()
for statement in statements:
    print(json.dumps([row[0] for row in spark.sql(statement).collect()]))
