import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.*;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.master.HMaster;
import org.apache.hadoop.hbase.quotas.QuotaSettingsFactory;
import org.apache.hadoop.hbase.quotas.SpaceViolationPolicy;
import org.apache.hadoop.hbase.quotas.ThrottleType;
import org.apache.hadoop.hbase.regionserver.HRegionServer;
import org.apache.hadoop.hbase.security.access.Permission;
import org.apache.hadoop.hbase.security.access.UserPermission;
import org.apache.hadoop.hbase.util.Bytes;
import org.apache.hadoop.hbase.zookeeper.ZKUtil;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * Runs ZooKeeper, a master and a region server in one JVM, and lets tests use HBase's own client over HTTP.
 * The path of a request is the command. Arguments and results are lines in base64. The first argument is a table.
 */
public class HBaseServers {
  private static HMaster master;
  private static Connection connection;
  private static Admin admin;

  public static void main(String[] args) {
    try {
      start(Integer.parseInt(args[0]));
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1); // the threads of the servers would keep the JVM alive
    }
  }

  private static void start(int commandPort) throws Exception {
    Configuration conf = HBaseConfiguration.create();
    File data = new File("zookeeper");
    ZooKeeperServer zooKeeper = new ZooKeeperServer(data, data, 30_000); // a session may last 20 ticks
    int port = conf.getInt(HConstants.ZOOKEEPER_CLIENT_PORT, 0);
    ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", port), 0).startup(zooKeeper);
    master = new HMaster(new Configuration(conf));
    master.start();
    new HRegionServer(new Configuration(conf)).start();
    while (!master.isInitialized()) {
      if (!master.isAlive()) throw new IOException("the master has ended");
      Thread.sleep(50);
    }
    connection = ConnectionFactory.createConnection(conf);
    admin = connection.getAdmin();
    admin.balancerSwitch(false, true);
    HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", commandPort), 0);
    http.createContext("/", HBaseServers::serve);
    http.setExecutor(Executors.newCachedThreadPool());
    http.start();
  }

  private static void serve(HttpExchange exchange) throws IOException {
    List<byte[]> args = new ArrayList<>();
    new String(exchange.getRequestBody().readAllBytes()).lines().forEach(line -> args.add(Base64.getDecoder().decode(line)));
    StringBuilder answer = new StringBuilder();
    int status = 200;
    try {
      String command = exchange.getRequestURI().getPath().substring(1);
      for (byte[] result : run(command, TableName.valueOf(args.get(0)), args.subList(1, args.size()))) {
        answer.append(Base64.getEncoder().encodeToString(result)).append('\n');
      }
    } catch (Throwable e) {
      status = 500;
      answer.append(e);
    }
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(Bytes.toBytes(answer.toString()));
    exchange.close();
  }

  private static List<byte[]> run(String command, TableName table, List<byte[]> args) throws Exception {
    switch (command) {
      case "create": create(table, List.of("a", "b"), args); break;
      case "ledger": create(table, List.of("s"), args); break;
      case "put": put(table, args); break;
      case "cells": return cells(table, args.get(0));
      case "regions": return regions(table);
      case "alter": alter(table, args); break;
      case "describe": return List.of(Bytes.toBytes(admin.getDescriptor(table).toString()));
      case "flush": admin.flush(table); break;
      case "disable": admin.disableTable(table); break;
      case "truncate": admin.disableTable(table); admin.truncateTable(table, true); break;
      case "split": admin.split(table, args.get(0)); break;
      case "merge": merge(table); break;
      case "move": move(table, server(args.get(0))); break;
      case "server": server(args.get(0)); break;
      case "expire": // as HBase's start script does when the process has ended
        ZKUtil.deleteNode(master.getZooKeeper(), master.getZooKeeper().getZNodePaths().rsZNode + "/" + server(args.get(0)));
        break;
      case "readonly": admin.modifyTable(TableDescriptorBuilder.newBuilder(admin.getDescriptor(table)).setReadOnly(true).build()); break;
      case "quota": admin.setQuota(QuotaSettingsFactory.limitTableSpace(table, 1, SpaceViolationPolicy.NO_WRITES)); break;
      case "throttle":
        admin.setQuota(QuotaSettingsFactory.throttleUser(Bytes.toString(args.get(0)), table, ThrottleType.REQUEST_NUMBER, number(args.get(1)), TimeUnit.SECONDS));
        break;
      case "batches": HBasePolicies.batchLimits.put(table, number(args.get(0))); break;
      case "hide": HBasePolicies.hidden.put(table, CellUtil.parseColumn(args.get(0))); break;
      case "grant": admin.grant(permission(table, args), false); break;
      case "revoke": admin.revoke(permission(table, args)); break;
      default: throw new IllegalArgumentException("unknown command " + command);
    }
    return List.of();
  }

  private static void alter(TableName table, List<byte[]> args) throws IOException {
    ColumnFamilyDescriptorBuilder family = ColumnFamilyDescriptorBuilder.newBuilder(admin.getDescriptor(table).getColumnFamily(args.get(0)));
    for (byte[] attribute : args.subList(1, args.size())) {
      String[] parts = Bytes.toString(attribute).split("=");
      family.setValue(parts[0], parts[1]);
    }
    admin.modifyColumnFamily(table, family.build());
  }

  private static void create(TableName table, List<String> families, List<byte[]> splitKeys) throws IOException {
    if (!Arrays.asList(admin.listNamespaces()).contains(table.getNamespaceAsString())) {
      admin.createNamespace(NamespaceDescriptor.create(table.getNamespaceAsString()).build());
    }
    TableDescriptorBuilder builder = TableDescriptorBuilder.newBuilder(table);
    for (String family : families) {
      builder.setColumnFamily(ColumnFamilyDescriptorBuilder.newBuilder(Bytes.toBytes(family)).setMaxVersions(5).build());
    }
    admin.createTable(builder.build(), splitKeys.toArray(new byte[0][]));
  }

  /** Each cell is four arguments: row key, column, timestamp and value. */
  private static void put(TableName table, List<byte[]> args) throws IOException {
    try (BufferedMutator mutator = connection.getBufferedMutator(table)) {
      for (int i = 0; i < args.size(); i += 4) {
        byte[][] column = CellUtil.parseColumn(args.get(i + 1));
        mutator.mutate(new Put(args.get(i)).addColumn(column[0], column[1], number(args.get(i + 2)), args.get(i + 3)));
      }
    }
  }

  private static List<byte[]> cells(TableName name, byte[] prefix) throws IOException {
    List<byte[]> out = new ArrayList<>();
    Scan scan = new Scan().readAllVersions().setStartStopRowForPrefixScan(prefix);
    try (Table table = connection.getTable(name); ResultScanner scanner = table.getScanner(scan)) {
      for (Result row : scanner) {
        for (Cell cell : row.rawCells()) {
          Collections.addAll(out, row.getRow(), CellUtil.makeColumn(CellUtil.cloneFamily(cell), CellUtil.cloneQualifier(cell)),
              Bytes.toBytes(Long.toString(cell.getTimestamp())), CellUtil.cloneValue(cell));
        }
      }
    }
    return out;
  }

  private static List<byte[]> regions(TableName table) throws IOException {
    List<byte[]> out = new ArrayList<>();
    for (RegionInfo region : admin.getRegions(table)) out.add(region.getStartKey());
    return out;
  }

  private static void merge(TableName table) throws Exception {
    List<RegionInfo> regions = admin.getRegions(table);
    admin.mergeRegionsAsync(new byte[][] {regions.get(0).getRegionName(), regions.get(1).getRegionName()}, false).get();
  }

  private static void move(TableName table, ServerName server) throws IOException {
    for (RegionInfo region : admin.getRegions(table)) {
      admin.move(region.getEncodedNameAsBytes(), server);
      if (!admin.getRegions(server).contains(region)) throw new IOException(region + " is not on " + server);
    }
  }

  private static ServerName server(byte[] port) throws IOException {
    for (ServerName server : master.getServerManager().getOnlineServersList()) {
      boolean reports = master.getServerManager().getLoad(server).getMaxHeapSize().get() > 0;
      if (server.getPort() == number(port) && reports) return server;
    }
    throw new IOException("no region server is online at port " + number(port));
  }

  /** The arguments are a user and letters such as RW. */
  private static UserPermission permission(TableName table, List<byte[]> args) {
    return new UserPermission(Bytes.toString(args.get(0)), Permission.newBuilder(table).withActionCodes(args.get(1)).build());
  }

  private static long number(byte[] text) {
    return Long.parseLong(Bytes.toString(text));
  }
}
