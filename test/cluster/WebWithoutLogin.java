import java.util.Properties;
import javax.servlet.FilterConfig;
import org.apache.hadoop.security.authentication.server.AuthenticationFilter;

/** Lets WebHDFS of Hadoop 2 believe user.name. Its own filter requires Kerberos whenever the cluster has it. */
public class WebWithoutLogin extends AuthenticationFilter {
  @Override
  protected Properties getConfiguration(String prefix, FilterConfig config) {
    Properties settings = new Properties();
    settings.setProperty(AUTH_TYPE, "simple");
    return settings;
  }
}
