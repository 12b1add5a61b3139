import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.time.LocalDate;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hive.common.type.HiveChar;
import org.apache.hadoop.hive.ql.exec.vector.*;
import org.apache.hadoop.hive.ql.io.sarg.*;
import org.apache.hadoop.hive.serde2.io.HiveDecimalWritable;
import org.apache.orc.OrcFile;
import org.apache.orc.TypeDescription;

/** Does the tasks with the action search. See Task in peer.go. */
public class OrcSearch {
  public static void main(String[] args) throws Exception {
    for (JsonNode task : new ObjectMapper().readTree(new File(args[0]))) {
      search(task.get("from").asText());
    }
  }

  /** Looks up the values of some rows, column by column, with the vectorised reader of orc-core. */
  static void search(String from) throws Exception {
    org.apache.orc.Reader file = OrcFile.createReader(new Path(from), OrcFile.readerOptions(new Configuration()));
    TypeDescription schema = file.getSchema();
    String[] names = new String[schema.getMaximumId() + 1];
    for (int c = 0; c < schema.getChildren().size(); c++) {
      names[schema.getChildren().get(c).getId()] = schema.getFieldNames().get(c);
    }
    VectorizedRowBatch batch = schema.createRowBatch(5000);
    for (org.apache.orc.RecordReader all = file.rows(); all.nextBatch(batch); ) {
      for (int c = 0; c < batch.numCols && batch.size > 0; c++) {
        TypeDescription type = schema.getChildren().get(c);
        if (!type.getCategory().isPrimitive() || type.getCategory() == TypeDescription.Category.BINARY) {
          continue;
        }
        SearchArgument filter = equalsFirst(names[type.getId()], type, batch.cols[c]);
        org.apache.orc.RecordReader some = file.rows(file.options().searchArgument(filter, names));
        if (c == 0 && id(batch) - some.getRowNumber() >= file.getRowIndexStride()) {
          throw new IOException("no row group is skipped for " + filter);
        }
        some.seekToRow(id(batch));
        VectorizedRowBatch found = schema.createRowBatch(1);
        if (!some.nextBatch(found) || !firstRow(found).equals(firstRow(batch))) {
          throw new IOException(filter + " does not find " + firstRow(batch));
        }
        some.close();
      }
    }
  }

  /** The first column has the numbers of the rows. */
  static long id(VectorizedRowBatch batch) {
    return ((LongColumnVector) batch.cols[0]).vector[0];
  }

  static String firstRow(VectorizedRowBatch batch) {
    StringBuilder text = new StringBuilder();
    for (ColumnVector column : batch.cols) {
      column.stringifyValue(text.append('|'), 0);
    }
    return text.toString();
  }

  /** Returns the predicate that a column has the first value of v. */
  static SearchArgument equalsFirst(String name, TypeDescription type, ColumnVector v) {
    SearchArgument.Builder and = SearchArgumentFactory.newBuilder().startAnd();
    if (!v.noNulls && v.isNull[0]) {
      and.isNull(name, PredicateLeaf.Type.STRING);
    } else if (v instanceof DoubleColumnVector) {
      and.equals(name, PredicateLeaf.Type.FLOAT, ((DoubleColumnVector) v).vector[0]);
    } else if (v instanceof DecimalColumnVector) {
      and.equals(name, PredicateLeaf.Type.DECIMAL, new HiveDecimalWritable(((DecimalColumnVector) v).vector[0]));
    } else if (v instanceof TimestampColumnVector) {
      and.equals(name, PredicateLeaf.Type.TIMESTAMP, ((TimestampColumnVector) v).asScratchTimestamp(0).clone());
    } else if (v instanceof BytesColumnVector) {
      String text = ((BytesColumnVector) v).toString(0);
      boolean padded = type.getCategory() == TypeDescription.Category.CHAR;
      and.equals(name, PredicateLeaf.Type.STRING, padded ? new HiveChar(text, type.getMaxLength()).getPaddedValue() : text);
    } else if (type.getCategory() == TypeDescription.Category.BOOLEAN) {
      and.equals(name, PredicateLeaf.Type.BOOLEAN, ((LongColumnVector) v).vector[0] != 0);
    } else if (type.getCategory() == TypeDescription.Category.DATE) {
      and.equals(name, PredicateLeaf.Type.DATE, java.sql.Date.valueOf(LocalDate.ofEpochDay(((LongColumnVector) v).vector[0])));
    } else {
      and.equals(name, PredicateLeaf.Type.LONG, ((LongColumnVector) v).vector[0]);
    }
    return and.end().build();
  }
}
