package io.pika.tests.house;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.pika.tests.house.ArchitectureTest.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The store's layers, its API and the RocksDB boundary (docs/internals/slot-store.md). */
class StoreArchitectureTest {
  private static final String STORE = "io.pika.node.store";

  /** Package suffixes, bottom-up. The packages of one layer are independent. */
  private static final List<Set<String>> LAYERS = List.of(Set.of(".api", ".api.stats", ".transaction"),
      Set.of(".format", ".engine"),
      Set.of(".memory", ".collection", ".rocksdb", ".remote"), Set.of(".memtable"), Set.of(".cache"),
      Set.of(".slot"),
      Set.of(".compaction", ".undo", ".watch"), Set.of(".flush"), Set.of(""), Set.of(".transfer"));

  /** Their public members are the API, except those whose signature names an internal type. */
  private static final Set<String> API_PACKAGES = Set.of(".api", ".api.stats", ".collection", ".transaction",
      "", ".transfer");

  /** The classes of other packages that the node may use, with the members that it may use. */
  private static final Map<String, Set<String>> API_MEMBERS = Map.of(
      "StripedLocks",
      Set.of("stripe", "lock", "tryLock", "unlock", "lockAfterWaiters", "lockTable", "unlockTable"),
      "StripeArray", Set.of("<init>", "get", "find"),
      "DueSlots", Set.of("firstMs", "offer", "take", "takeOf", "takeGivenExpiry", "whenEarlier"),
      "HeavyKeys", Set.of("of", "found", "forget"),
      "SlotWalk", Set.of("next", "close"),
      "Snapshots", Set.of("count", "bytes", "abandoned", "closeUnread", "hasOpen"),
      "WriteStallController", Set.of("await", "isRefused", "isWorthWaiting"),
      "RecordText", Set.of("<init>", "of"),
      "StoreDirectory", Set.of("open", "hasStore", "identity", "bind", "close"),
      "RocksLibrary", Set.of("trouble"));

  @Test
  void packagesUseOnlyLowerLayers() {
    assertThat(ALL.stream().filter(StoreArchitectureTest::isInStore).map(StoreArchitectureTest::suffix))
        .hasSameElementsAs(LAYERS.stream().flatMap(Set::stream).toList());
    assertThat(ALL.stream().filter(StoreArchitectureTest::isInStore)
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> isUpward(use.getOriginClass(), use.getTargetClass()))
        .map(Dependency::getDescription)).isEmpty();
  }

  @Test
  void restOfTheNodeUsesOnlyTheApi() {
    assertThat(outsiders().flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> isInternal(use.getTargetClass())).map(Dependency::getDescription)).isEmpty();
    assertThat(outsiders().flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(access -> isInStore(access.getTargetOwner()) && !isApi(access))
        .map(JavaAccess::getDescription)).isEmpty();
  }

  @Test
  void onlyTheAdapterUsesRocksDb() {
    // The benchmarks measure bare RocksDB as a baseline.
    noClasses().that().resideOutsideOfPackages(STORE + ".rocksdb", "io.pika.tests.bench..").should()
        .dependOnClassesThat().resideInAPackage("org.rocksdb..").check(ALL);
  }

  @Test
  void onlyTheWiringNamesTheAdapter() {
    noClasses().that().resideOutsideOfPackages(STORE + ".rocksdb", "io.pika.node").and()
        .doNotHaveFullyQualifiedName(STORE + ".Store").should().dependOnClassesThat()
        .resideInAPackage(STORE + ".rocksdb").check(ALL);
  }

  @Test
  void slotsAndCachesOnlyReadTheEngine() {
    noClasses().that().resideInAnyPackage(STORE + ".slot", STORE + ".cache", STORE + ".memtable").should()
        .dependOnClassesThat().haveNameMatching(".*\\.(StorageEngine|EngineBatch|EngineMaintenance)")
        .check(ALL);
  }

  @Test
  void noFieldCanBeAssignedFromAnotherPackage() {
    fields().that().areDeclaredInClassesThat().resideInAPackage(STORE + "..").and().areNotFinal().should()
        .notBePublic().andShould().notBeProtected().check(ALL);
  }

  @Test
  void slotStateIsPrivate() {
    fields().that().areDeclaredIn(STORE + ".slot.SlotState").and().areNotStatic().should().bePrivate()
        .check(ALL);
  }

  private static boolean isApi(JavaAccess<?> access) {
    Set<String> members = API_MEMBERS.get(access.getTargetOwner().getSimpleName());
    return (members == null || members.contains(access.getName()))
        && access.getTarget().resolveMember().stream()
            .flatMap(member -> member.getAllInvolvedRawTypes().stream())
            .noneMatch(StoreArchitectureTest::isInternal);
  }

  private static boolean isInternal(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return isInStore(element) && !API_PACKAGES.contains(suffix(element))
        && !API_MEMBERS.containsKey(element.getEnclosingClass().orElse(element).getSimpleName());
  }

  private static boolean isUpward(JavaClass from, JavaClass to) {
    return isInStore(to) && !suffix(from).equals(suffix(to)) && layer(to) >= layer(from);
  }

  private static int layer(JavaClass type) {
    return IntStream.range(0, LAYERS.size()).filter(layer -> LAYERS.get(layer).contains(suffix(type)))
        .findFirst().orElseThrow();
  }

  private static Stream<JavaClass> outsiders() {
    return ALL.stream().filter(type -> !isInStore(type));
  }

  private static boolean isInStore(JavaClass type) {
    return (type.getPackageName() + ".").startsWith(STORE + ".");
  }

  private static String suffix(JavaClass type) {
    return type.getPackageName().substring(STORE.length());
  }
}
