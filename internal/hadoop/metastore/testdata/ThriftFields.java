import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.apache.thrift.TFieldRequirementType;
import org.apache.thrift.meta_data.FieldMetaData;

/**
 * Prints the fields of the arguments and results of each method of the metastore, and of the structs in them. A line has the
 * struct, and the id, name, type and requiredness of one field. A struct without fields has a line with its name alone.
 */
public class ThriftFields {
  private static final Set<Class<?>> printed = new HashSet<>();

  public static void main(String[] args) throws Exception {
    for (String service : new String[] {"org.apache.hadoop.hive.metastore.api.ThriftHiveMetastore", "com.facebook.fb303.FacebookService"}) {
      for (Class<?> inner : Class.forName(service).getClasses()) {
        if (TBase.class.isAssignableFrom(inner)) {
          print(inner);
        }
      }
    }
  }

  private static void print(Class<?> struct) throws Exception {
    if (!printed.add(struct)) {
      return;
    }
    System.out.println(struct.getSimpleName());
    for (Map.Entry<?, ?> entry : ((Map<?, ?>) struct.getField("metaDataMap").get(null)).entrySet()) {
      FieldMetaData field = (FieldMetaData) entry.getValue();
      String type = nameOf(getter(struct, field.fieldName).getGenericReturnType());
      System.out.println(struct.getSimpleName() + " " + ((TFieldIdEnum) entry.getKey()).getThriftFieldId() + " " + field.fieldName + " "
          + type + " " + (field.requirementType == TFieldRequirementType.REQUIRED));
    }
  }

  /** The metadata of Thrift lacks the class of a struct that is declared later, so the type comes from the getter. */
  private static Method getter(Class<?> struct, String field) throws Exception {
    String name = Character.toUpperCase(field.charAt(0)) + field.substring(1);
    try {
      return struct.getMethod("get" + name);
    } catch (NoSuchMethodException e) {
      return struct.getMethod("is" + name);
    }
  }

  private static String nameOf(Type type) throws Exception {
    if (type instanceof ParameterizedType) {
      ParameterizedType container = (ParameterizedType) type;
      String name = container.getRawType() == List.class ? "list" : container.getRawType() == Set.class ? "set" : "map";
      for (Type argument : container.getActualTypeArguments()) {
        name += ":" + nameOf(argument);
      }
      return name;
    }
    Class<?> plain = (Class<?>) type;
    if (TBase.class.isAssignableFrom(plain)) {
      print(plain);
      return plain.getSimpleName();
    }
    return plain.isEnum() || plain == Integer.class ? "int" : plain.getSimpleName().toLowerCase();
  }
}
