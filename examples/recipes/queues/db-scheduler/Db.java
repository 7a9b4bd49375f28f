import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.*;
import java.sql.*;

/** The connection pool, and helpers for JDBC. */
class Db {
  static final HikariDataSource pool = new HikariDataSource();

  interface Work {
    void run(Connection tx) throws Exception;
  }

  static void open() throws Exception {
    // Without socketTimeout, the driver waits forever for a server that is gone.
    pool.setJdbcUrl("jdbc:postgresql://db.internal/shop?user=shop&password=secret&socketTimeout=60");
    transaction(tx -> tx.createStatement().execute(Files.readString(Path.of("schema.sql"))));
  }

  static void transaction(Work work) throws Exception {
    try (var tx = pool.getConnection()) { // closing it rolls back, and closes its statements
      tx.setAutoCommit(false);
      work.run(tx);
      tx.commit();
    }
  }

  static PreparedStatement sql(Connection connection, String text, Object... values) throws SQLException {
    var statement = connection.prepareStatement(text);
    for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
    return statement;
  }
}
