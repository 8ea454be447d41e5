package io.pika.node.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyUseTest {
  private static KeyUse of(String source) {
    return Script.compile(source.getBytes(StandardCharsets.UTF_8), "").keyUse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"return {KEYS[1], #KEYS, redis.sha1hex(ARGV[1])}",
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.pcall('DEL', KEYS[1]) end",
      "local call, key = redis.call, KEYS[1] local function f() call('expire', key, tonumber(ARGV[1])) end",
      "for i = 1, #KEYS do redis.call('hset', KEYS[i], unpack(ARGV)) end",
      "for _, key in ipairs(KEYS) do redis.call('incr', key) end",
      "return redis.call('mget', unpack(KEYS))",
      "redis.call('mset', KEYS[1], ARGV[1], KEYS[2], 2) redis.call('smove', KEYS[1], KEYS[2], tostring(1))",
      "redis.call('publish', ARGV[1], redis.call('time')[1]) redis.call('spublish', 'c', 'm')",
      "redis.register_function('f', function(keys) return redis.call('get', keys[1]) end)",
      "local function f(k) redis.call('get', k[1]) end redis.register_function{function_name='f', callback=f}"})
  void provesTheUsualWaysToUseDeclaredKeys(String source) {
    assertThat(of(source)).isEqualTo(KeyUse.DECLARED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis.call('get', 'k')",
      "redis.call('get', KEYS[1] .. ':x')",
      "redis.call('get', KEYS[2] or 'k')",
      "redis.call(ARGV[1], KEYS[1])",
      "redis.call('rename', KEYS[1], ARGV[1])",
      "redis.call('mset', KEYS[1], unpack(ARGV))",
      "redis.call('sort', KEYS[1], 'by', 'w*')",
      "redis.call('sort_ro', KEYS[1], KEYS[2], KEYS[3])",
      "redis.call('zunionstore', KEYS[1], 1, 'k')",
      "redis.call('georadius', KEYS[1], 0, 0, 1, 'm', 'store', 'k')",
      "redis.call('object', 'encoding', 'k')",
      "redis.call('dbsize')",
      "redis.call('info')",
      "local x x, KEYS[1] = 1, 'k' redis.call('get', KEYS[1])",
      "local t = KEYS t[1] = 'k' redis.call('get', KEYS[1])",
      "table.insert(KEYS, 'k') redis.call('get', KEYS[1])",
      "local _, t = ipairs(KEYS) t[1] = 'k' redis.call('get', KEYS[1])",
      "for i in ipairs(KEYS) do redis.call('get', i) end",
      "local KEYS = ARGV redis.call('get', KEYS[1])",
      "local function unpack() return 'k' end redis.call('get', unpack(KEYS))",
      "local k = KEYS[1] for i = 1, 2 do redis.call('get', k); (function() k = 'k' end)() end",
      "pcall(redis.call, 'get', 'k')",
      "local c = redis.call c('get', 'k') c = nil",
      "redis['ca' .. 'll']('get', 'k')",
      "_G.redis.call('get', 'k')",
      "loadstring(ARGV[1])()",
      "redis.register_function('f', function(keys, args) return redis.call('get', args[1]) end)",
      "local function f(k) redis.call('get', k[1]) f({'k'}) end redis.register_function('f', f)"})
  void provesNothingIfAnotherKeyIsWithinReach(String source) {
    assertThat(of(source)).isEqualTo(KeyUse.ANY);
  }
}
