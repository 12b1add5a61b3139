package main

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	//go:embed spark.xml
	sparkPom string
	//go:embed SparkTables.java
	sparkTables string
)

func installSpark(ctx context.Context) (javaTool, error) {
	argv, err := cluster.Java17Program(ctx, sparkPom, "SparkTables", sparkTables)
	if err != nil {
		return javaTool{}, fmt.Errorf("install Spark: %w", err)
	}
	return javaToolOf(argv), nil
}

// sparkCase moves all tables in one application. Its driver runs on the cluster, like the ApplicationMaster of weft.
func (w *warehouse) sparkCase(t transfer) testCase {
	url := w.jdbcURL(t) + "&user=" + cluster.DatabaseUser + "&password=" + cluster.DatabasePassword
	c := w.newCase(t, "spark", "Spark")
	c.args = w.client(w.spark, []string{"org.apache.spark.deploy.SparkSubmit"}, "--conf", w.sparkSettings())
	c.args = append(c.args, "--master", "yarn", "--deploy-mode", "cluster", "--class", "SparkTables", "local:"+w.spark.classes+"/",
		string(t.direction), url, warehouseFolder, strconv.Itoa(clusterSlots), strconv.FormatInt(t.tableRows, 10))
	c.args = append(c.args, t.tables...)
	c.env = append(c.env, "SPARK_LOCAL_IP=127.0.0.1")
	c.onYARN = true
	c.yarn = w.hadoop
	return c
}

// sparkSettings ask for one executor, and shorten the waits. Driver and executor have their default memory.
func (w *warehouse) sparkSettings() []string {
	return []string{
		"spark.yarn.jars=local:" + w.spark.jars,
		"spark.yarn.maxAppAttempts=1",
		"spark.yarn.report.interval=200ms",
		"spark.yarn.appMasterEnv.SPARK_LOCAL_IP=127.0.0.1",
		"spark.executorEnv.SPARK_LOCAL_IP=127.0.0.1",
		"spark.yarn.appMasterEnv.JAVA_HOME=" + w.spark.home(),
		"spark.executorEnv.JAVA_HOME=" + w.spark.home(),
		"spark.executor.instances=1",
		"spark.executor.cores=" + strconv.Itoa(clusterSlots),
		"spark.locality.wait=0",
		"spark.ui.enabled=false",
		"spark.log.level=WARN",
		"spark.hadoop.mapreduce.fileoutputcommitter.algorithm.version=2",
	}
}
