import java.io.IOException;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.hbase.*;
import org.apache.hadoop.hbase.client.*;
import org.apache.hadoop.hbase.coprocessor.*;
import org.apache.hadoop.hbase.filter.*;
import org.apache.hadoop.hbase.quotas.RpcThrottlingException;
import org.apache.hadoop.hbase.regionserver.MiniBatchOperationInProgress;
import org.apache.hadoop.hbase.security.AccessDeniedException;
import org.apache.hadoop.hbase.util.Bytes;

/**
 * Imitates, in the first region server, two things that HBase 2.6 does not have.
 *
 * Ranger filters a forbidden column out of a read, and refuses the read only if it has no other column.
 * It answers whether a row exists only if the whole family may be read. It does not affect CheckPermissions.
 *
 * The request quota of HBase 2.1 never lets a batch pass that has more rows than the limit.
 */
public class HBasePolicies implements RegionCoprocessor, RegionObserver {
  static final Map<TableName, byte[][]> hidden = new ConcurrentHashMap<>();
  static final Map<TableName, Long> batchLimits = new ConcurrentHashMap<>();

  public Optional<RegionObserver> getRegionObserver() {
    return Optional.of(this);
  }

  public void preGetOp(ObserverContext<RegionCoprocessorEnvironment> c, Get get, List<Cell> result) throws IOException {
    hide(c, get, get.getFamilyMap());
  }

  public void preScannerOpen(ObserverContext<RegionCoprocessorEnvironment> c, Scan scan) throws IOException {
    hide(c, scan, scan.getFamilyMap());
  }

  public boolean preExists(ObserverContext<RegionCoprocessorEnvironment> c, Get get, boolean exists) throws IOException {
    byte[][] column = hidden.get(table(c));
    if (column != null && get.getFamilyMap().containsKey(column[0])) throw new AccessDeniedException("Insufficient permissions");
    return exists;
  }

  public void preBatchMutate(ObserverContext<RegionCoprocessorEnvironment> c, MiniBatchOperationInProgress<Mutation> batch) throws IOException {
    if (batch.size() > batchLimits.getOrDefault(table(c), Long.MAX_VALUE)) RpcThrottlingException.throwNumRequestsExceeded(10);
  }

  private static void hide(ObserverContext<RegionCoprocessorEnvironment> c, Query query, Map<byte[], NavigableSet<byte[]>> families) throws IOException {
    byte[][] column = hidden.get(table(c));
    if (column == null) return;
    NavigableSet<byte[]> names = families.get(column[0]);
    if (families.size() == 1 && names != null && names.size() == 1 && Bytes.equals(names.first(), column[1])) {
      throw new AccessDeniedException("Insufficient permissions");
    }
    query.setFilter(new FilterList(FilterList.Operator.MUST_PASS_ONE,
        new FamilyFilter(CompareOperator.NOT_EQUAL, new BinaryComparator(column[0])),
        new QualifierFilter(CompareOperator.NOT_EQUAL, new BinaryComparator(column[1]))));
  }

  private static TableName table(ObserverContext<RegionCoprocessorEnvironment> c) {
    return c.getEnvironment().getRegionInfo().getTable();
  }
}
