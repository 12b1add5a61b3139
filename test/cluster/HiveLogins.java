import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import org.apache.hadoop.hive.conf.HiveConf;
import org.apache.hadoop.hive.metastore.HiveMetaStore;
import org.apache.hive.service.server.HiveServer2;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * A metastore, ZooKeeper, a directory and several HiveServer2 in one JVM. The arguments are the work folder, the password
 * of the keystores and of the directory's user, the ports of metastore, ZooKeeper and directory, and for each HiveServer2
 * its own settings as key=value;key=value.
 */
public class HiveLogins {
  public static void main(String[] args) {
    try {
      bindToLoopback();
      writeKeystores(args[0], args[1].toCharArray());
      File data = new File(args[0], "zookeeper");
      data.mkdirs();
      ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[3])), 100)
          .startup(new ZooKeeperServer(data, data, 30_000));
      startDirectory(Integer.parseInt(args[4]), args[1]);
      startMetastore(args[2]);
      for (int i = 5; i < args.length; i++) {
        HiveConf conf = new HiveConf();
        for (String pair : args[i].split(";")) {
          conf.set(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        }
        HiveServer2 server = new HiveServer2();
        server.init(conf);
        server.start();
      }
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(3);
    }
  }

  /** HiveServer2 binds its HTTP port to the wildcard address whatever its settings say, so that address is replaced. */
  private static void bindToLoopback() throws Exception {
    Field field = InetAddress.class.getDeclaredField("impl");
    field.setAccessible(true);
    Object impl = field.get(null);
    Field wildcard = impl.getClass().getDeclaredField("anyLocalAddress");
    wildcard.setAccessible(true);
    wildcard.set(impl, InetAddress.getByName("127.0.0.1"));
    if (!new InetSocketAddress(0).getAddress().isLoopbackAddress()) {
      throw new IllegalStateException("this Java would listen on all addresses");
    }
  }

  private static void writeKeystores(String dir, char[] password) throws Exception {
    for (String type : new String[] {"jks", "pkcs12"}) {
      KeyStore trust = KeyStore.getInstance(type);
      trust.load(null, null);
      trust.setCertificateEntry("ca", certificate(dir + "/ca.pem"));
      store(trust, dir + "/trust." + type, password);
    }
    String key = Files.readString(Paths.get(dir, "server.key")).replaceAll("-----.*-----", "");
    KeyStore server = KeyStore.getInstance("pkcs12");
    server.load(null, null);
    server.setKeyEntry("server", KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key))),
        password, new Certificate[] {certificate(dir + "/server.pem")});
    store(server, dir + "/server.pkcs12", password);
  }

  private static Certificate certificate(String file) throws Exception {
    try (InputStream in = new FileInputStream(file)) {
      return CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private static void store(KeyStore store, String file, char[] password) throws Exception {
    try (OutputStream out = new FileOutputStream(file)) {
      store.store(out, password);
    }
  }

  private static void startDirectory(int port, String password) throws Exception {
    InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig("dc=test");
    config.setListenerConfigs(InMemoryListenerConfig.createLDAPConfig("ldap", InetAddress.getByName("127.0.0.1"), port, null));
    config.addAdditionalBindCredentials("uid=lena,dc=test", password);
    new InMemoryDirectoryServer(config).startListening();
  }

  private static void startMetastore(String port) throws Exception {
    new Thread(() -> {
      try {
        HiveMetaStore.main(new String[] {"-p", port});
      } catch (Throwable e) {
        e.printStackTrace();
        Runtime.getRuntime().halt(3);
      }
    }, "metastore").start();
    while (true) {
      try {
        new Socket("127.0.0.1", Integer.parseInt(port)).close();
        return;
      } catch (java.io.IOException e) {
        Thread.sleep(50);
      }
    }
  }
}
