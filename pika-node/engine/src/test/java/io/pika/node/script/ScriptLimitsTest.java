package io.pika.node.script;

import io.pika.node.store.api.TooMuchWorkException;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Nothing gets around the limits of time, memory and depth, and no text makes the parser fail. */
@Timeout(120)
class ScriptLimitsTest {
  private static final long LIMIT_MS = 200;
  /** Beyond the limit, on a machine that does other things too. */
  private static final long LATE_MS = 5_000;
  private static final String[] WORDS = ("local function end if then else for in do while repeat until return break and or not"
      + " nil true x y ( ) { } [ ] = == ~= < .. ... , ; : . 'a' \"b\" [[c]] 1 0x 1e 3.5 -- --[[ \n \\ $ @ ~ \0")
      .split(" ");

  private final ScriptRunner runner = new ScriptRunner(
      new ScriptRunner.Bounds(() -> LIMIT_MS, () -> 16L << 20), System::nanoTime);
  private final ScriptRunner unhurried = new ScriptRunner(
      new ScriptRunner.Bounds(() -> 100_000, () -> 16L << 20), () -> 0);

  @Test
  void greedyScriptsAreAnsweredOrStoppedInTime() throws Exception {
    try (var in = ScriptLimitsTest.class.getResourceAsStream("greedy.lua")) {
      assertThat(in).isNotNull();
      for (String script : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
        long start = System.nanoTime();
        assertThat(run(runner, script)).as(script).isNotNull();
        assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).as(script)
            .isLessThan(LIMIT_MS + LATE_MS);
      }
    }
  }

  /** Each wants many times the limit, in a way that no value of the script shows. */
  @ParameterizedTest
  @ValueSource(strings = {"return #table.concat(t)", "return #cjson.encode(t)", "return #cmsgpack.pack(t)",
      "return #string.format(('%s'):rep(#t), unpack(t))", "return #struct.pack(('s'):rep(#t), unpack(t))",
      "return t", "for i = 1, #t do t[i] = {err = s} end return t", "redis.call(unpack(t))",
      "return #s:rep(4):match('.' .. ('('):rep(32) .. '.*' .. (')'):rep(32))",
      "redis.acl_check_cmd(unpack(t))", "return #cjson.decode('[' .. ('[1],'):rep(1e6) .. '1]')",
      "return #cmsgpack.unpack('\\221\\0\\80\\0\\0' .. ('\\144'):rep(80 * 65536))",
      "s = 'return function() ' .. ('a=a '):rep(5e4) .. ' end' for i = 1, #t do t[i] = loadstring(s)() end"})
  void whatFunctionsOfJavaHoldCountsAsMemory(String script) {
    Reply reply = run(unhurried, "local s, t = ('x'):rep(1e6), {} for i = 1, 2000 do t[i] = s end " + script);

    assertThat(reply).isInstanceOfSatisfying(Reply.Err.class,
        error -> assertThat(error.text()).contains("lua-memory-limit"));
  }

  @Test
  void whatTheyHeldDoesNotCountWhenTheyHaveReturnedOrFailed() {
    assertThat(run(unhurried, """
        local s = ('x'):rep(1e6)
        for i = 1, 40 do cjson.decode(cjson.encode({{s}})) pcall(table.concat, {s, s, {}}) end
        return 1""")).isEqualTo(Reply.ONE);
  }

  @Test
  void aLibraryIsBoundedInItsTextAndInWhatItRegisters() {
    String head = "#!lua name=large\n";
    String described = head + "local s = 'x' for i = 1, 18 do s = s .. s end for i = 1, 5 do"
        + " redis.register_function{function_name = 'f' .. i, callback = function() end, description = s} end";

    assertThatThrownBy(() -> unhurried.libraries().read(bytes(head + "a=a ".repeat(1 << 18))))
        .hasMessageContaining("the library is longer than");
    assertThatThrownBy(() -> unhurried.libraries().read(bytes(described)))
        .hasMessageContaining("too long names and descriptions");
  }

  /** It took minutes. */
  @Test
  void manyConstantsAreFoldedInLinearTime() {
    assertThat(run(unhurried, "return #{" + "0,".repeat(250_000) + "-1,".repeat(170_000) + "}")).isNotNull();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static Reply run(ScriptRunner runner, String script) {
    try {
      return runner.run(call(script), new NoCommands());
    } catch (RefusalException stopped) {
      return stopped.reply();
    }
  }

  /** Half of the stack that a thread has as a rule is enough. */
  @ParameterizedTest
  @ValueSource(strings = {"local function f() return 1 + f() end return pcall(f)",
      "return pcall(pcall, unpack(many(pcall, 190)))",
      "return ('a'):rep(9000):find(('a?'):rep(9000))", "return pcall(cjson.decode, ('['):rep(990))",
      "return cjson.encode(deep(990))",
      "return pcall(cmsgpack.unpack, ('\\145'):rep(3900))",
      "return pcall(cmsgpack.unpack, ('\\129'):rep(7900))", "return deep(990)",
      "local t = setmetatable({}, {__index = function(t, k) return t[k + 1] end}) return t[1]",
      "local function f() return (('a'):gsub('a', f)) end return pcall(f)",
      "return coroutine.wrap(function() end)()",
      "return #('x'):rep(2e6)"})
  void aBriefRunGivesUpWhatIsDeepOrLarge(String script) throws Exception {
    String helpers = "local function many(v, n) local t = {} for i = 1, n do t[i] = v end return t end "
        + "local function deep(n) local t = {} for i = 1, n do t = {t} end return t end ";
    FutureTask<@Nullable Reply> run = new FutureTask<>(
        () -> unhurried.runBriefly(call(helpers + script), new NoCommands(), steps -> {}));
    Thread.ofPlatform().stackSize(512 << 10).start(run);
    assertThat(run.get()).isNull();
  }

  @Test
  void aBriefRunIsEndedByItsMeterWhateverItCatches() {
    assertThat(unhurried.runBriefly(call("return _G.KEYS == KEYS and 1"), new NoCommands(), steps -> {}))
        .isEqualTo(Reply.ONE);
    assertThatThrownBy(() -> unhurried.runBriefly(
        call("while true do pcall(function() while true do end end) end"), new NoCommands(), steps -> {
          throw new TooMuchWorkException();
        })).isInstanceOf(TooMuchWorkException.class);
  }

  /** Else one line, without a loop or a call of its own, could hold an event loop for minutes. */
  @ParameterizedTest
  @ValueSource(strings = {"x=s+0 ", "x=s<z ", "x=s<=z ", "x=s==z ", "x=tonumber(s,16) ", "for i=s,0 do end ",
      "x=t[s] ", "x={[s]=1} ", "x=rawget(t,s) "})
  void eachUseOfALongStringIsToldToTheMeter(String use) {
    int[] told = {0};
    String script = "local s, z, t, x = ('1'):rep(4000), ('1'):rep(4000), setmetatable({}, {__index = {}}) "
        + use.repeat(100);
    assertThat(unhurried.runBriefly(call(script), new NoCommands(), steps -> told[0]++)).isEqualTo(Reply.NIL);
    assertThat(told[0]).isGreaterThanOrEqualTo(100);
  }

  @Test
  void eachTurnOfALongLoopIsToldToTheMeter() {
    int[] told = {0};
    unhurried.runBriefly(call("local a = 0 for i = 1, 50 do " + "a=a+1 ".repeat(5000) + " end"),
        new NoCommands(), steps -> told[0]++);
    assertThat(told[0]).isGreaterThanOrEqualTo(50);
  }

  private static ScriptRunner.Call call(String script) {
    return new ScriptRunner.Call(new Program.Evaluation(Script.compile(bytes(script), "sha")), 0, List.of(),
        List.of(), List.of());
  }

  @Test
  void anyTextIsAScriptOrRefused() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int word = random.nextInt(40); word > 0; word--) {
        text.append(
            random.nextInt(8) == 0 ? "" + (char) random.nextInt(256) : WORDS[random.nextInt(WORDS.length)])
            .append(random.nextBoolean() ? " " : "");
      }
      String script = text.toString();
      assertThatCode(() -> {
        try {
          Script.compile(bytes(script), "sha");
        } catch (RefusalException refused) {
          assertThat(refused.reply().text()).as(script).startsWith("ERR ");
        }
      }).as(script).doesNotThrowAnyException();
    }
  }

  private static final class NoCommands implements ScriptHost {
    @Override
    public Reply run(Request request) throws NotAllowed {
      throw new NotAllowed("ERR Unknown Redis command called from script");
    }

    @Override
    public boolean isKnown(Request request) {
      return false;
    }

    @Override
    public boolean mayRun(Request request) {
      return false;
    }
  }
}
