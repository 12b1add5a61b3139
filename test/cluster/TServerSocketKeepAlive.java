package org.apache.hadoop.hive.metastore;

import java.net.InetSocketAddress;
import org.apache.thrift.transport.TServerSocket;
import org.apache.thrift.transport.TTransportException;

/** Replaces the socket of the metastore of Hive 1 and 2, which listens on all addresses and has no setting for that. */
public class TServerSocketKeepAlive extends TServerSocket {
  public TServerSocketKeepAlive(int port) throws TTransportException {
    super(new InetSocketAddress("127.0.0.1", port));
  }

  /** Hive 2 passes the socket that it has opened. */
  public TServerSocketKeepAlive(TServerSocket opened) throws TTransportException {
    this(closeAndGetPort(opened));
  }

  private static int closeAndGetPort(TServerSocket opened) {
    int port = opened.getServerSocket().getLocalPort();
    opened.close();
    return port;
  }
}
