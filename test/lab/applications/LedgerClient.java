// Usage: LedgerClient ZOOKEEPER:PORT COMMAND…   Prints a line for each command.
//   write      writes a ledger with three entries to two bookies, and prints its id
//   read:ID    prints "whole" if the ledger has its entries, or else the error
//   delete:ID  deletes the ledger
import java.util.Collections;
import java.util.List;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.client.BookKeeper;

public class LedgerClient {
  static final BookKeeper.DigestType DIGEST = BookKeeper.DigestType.CRC32;

  static List<String> entriesOf(long id) {
    return List.of("a" + id, "b" + id, "c" + id);
  }

  static String write(BookKeeper client) throws Exception {
    try (var ledger = client.createLedger(2, 2, 2, DIGEST, new byte[0])) {
      for (var entry : entriesOf(ledger.getId())) ledger.addEntry(entry.getBytes());
      return String.valueOf(ledger.getId());
    }
  }

  static String read(BookKeeper client, long id) throws Exception {
    try (var ledger = client.openLedger(id, DIGEST, new byte[0])) {
      var entries = Collections.list(ledger.readEntries(0, 2)).stream().map(entry -> new String(entry.getEntry())).toList();
      return entries.equals(entriesOf(id)) ? "whole" : entries.toString();
    } catch (BKException error) {
      return error.getClass().getSimpleName();
    }
  }

  static String run(BookKeeper client, String[] words) throws Exception {
    if (words[0].equals("write")) return write(client);
    if (words[0].equals("read")) return read(client, Long.parseLong(words[1]));
    client.deleteLedger(Long.parseLong(words[1]));
    return "deleted";
  }

  public static void main(String[] args) throws Exception {
    try (var client = new BookKeeper(args[0])) {
      for (var command : List.of(args).subList(1, args.length))
        System.out.println(run(client, command.split(":")));
    }
  }
}
