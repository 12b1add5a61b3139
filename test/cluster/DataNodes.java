import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.server.datanode.DataNode;
import org.apache.hadoop.metrics2.lib.DefaultMetricsSystem;

/** Runs one DataNode for each data folder in the arguments, on free ports of loopback. */
public class DataNodes {
  public static void main(String[] folders) throws Exception {
    DefaultMetricsSystem.setMiniClusterMode(true); // allows several sources of metrics with one name
    for (String folder : folders) {
      Configuration conf = new HdfsConfiguration();
      conf.set("dfs.datanode.data.dir", "file://" + folder);
      for (String key : new String[] {"address", "ipc.address", "http.address"}) {
        conf.set("dfs.datanode." + key, "127.0.0.1:0");
      }
      DataNode.createDataNode(new String[0], conf);
    }
    Thread.currentThread().join();
  }
}
