/** Code that connects to a table. The manager's URLs and tokens contain no quotes. */
import type { Endpoint } from '../api/data';

export function snippets({ url, httpUrl }: Endpoint, token = 'TOKEN'): Record<string, string> {
  const overResp = {
    'redis-cli': `redis-cli -u '${url}' SET greeting hello`,
    'Python': `import redis\n\nclient = redis.from_url("${url}")\nclient.set("greeting", "hello")`,
    'Node.js': `import { createClient } from "redis";\n\nconst client = await createClient({ url: "${url}" }).connect();\nawait client.set("greeting", "hello");`,
    'Java': `// redis.clients:jedis\ntry (var client = new Jedis(URI.create("${url}"))) {\n  client.set("greeting", "hello");\n}`,
    'Go': `// github.com/redis/go-redis/v9\noptions, err := redis.ParseURL("${url}")\nif err != nil {\n\tlog.Fatal(err)\n}\nclient := redis.NewClient(options)\nerr = client.Set(ctx, "greeting", "hello", 0).Err()`,
  };
  return httpUrl === undefined ? overResp : {
    ...overResp,
    'curl': `curl '${httpUrl}/set/greeting/hello' -H 'Authorization: Bearer ${token}'`,
    '@upstash/redis': `import { Redis } from "@upstash/redis";\n\nconst redis = new Redis({ url: "${httpUrl}", token: "${token}" });\nawait redis.set("greeting", "hello");`,
  };
}
