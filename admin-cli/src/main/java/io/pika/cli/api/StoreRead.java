package io.pika.cli.api;

/** Has a node read from the object store now. The status that storage servers report is only as new as their last request. */
public final class StoreRead {
  /** Looking for a backup that cannot exist costs one request, and checks the store's marker. */
  private static final String ABSENT_BACKUP = "/backups/19700101-000000-00000000";

  private StoreRead() {}

  /** Why the read failed; empty if it did not. For a cluster that has storage servers. */
  public static String error(ManagerApi api) throws ApiException, InterruptedException {
    try {
      api.get(ABSENT_BACKUP);
      return "";
    } catch (ApiException failure) {
      return switch (failure.kind()) {
        case REFUSED -> String.valueOf(failure.getMessage()).startsWith("there is no backup")
            ? ""
            : String.valueOf(failure.getMessage());
        case FAILED, BROKEN -> String.valueOf(failure.getMessage());
        case UNREACHABLE, NOT_PERMITTED -> throw failure;
      };
    }
  }
}
