import type { EngineClient } from "./client.ts";

/**
 * Returns a view of `client` that caches each GET, also a failed one, until the view writes that kind
 * of object. `reads` starts requests in parallel to fill the cache. Never poll a snapshot.
 */
export async function takeSnapshot(
  client: EngineClient,
  reads: (snapshot: EngineClient) => readonly unknown[],
): Promise<EngineClient> {
  const kinds = new Map<string | undefined, Map<string, Promise<unknown>>>();
  const kindOf = (path: string): string | undefined => path.split("/")[1];
  const own: Readonly<Record<string | symbol, unknown>> = {
    get(...[path, query = {}, ...rest]: Parameters<EngineClient["get"]>) {
      const answers = kinds.get(kindOf(path)) ?? new Map<string, Promise<unknown>>();
      const key = JSON.stringify([path, query]);
      if (!answers.has(key)) answers.set(key, client.get(path, query, ...rest));
      kinds.set(kindOf(path), answers);
      return answers.get(key);
    },
    post: (...call: Parameters<EngineClient["post"]>) =>
      client.post(...call).finally(() => kinds.delete(kindOf(call[0]))),
    delete: (...call: Parameters<EngineClient["delete"]>) =>
      client.delete(...call).finally(() => kinds.delete(kindOf(call[0]))),
  };
  const snapshot = new Proxy(client, {
    get(target, key) {
      const value: unknown = Object.hasOwn(own, key) ? own[key] : Reflect.get(target, key);
      return typeof value === "function" ? (value.bind(target) as unknown) : value;
    },
  });
  await Promise.allSettled(reads(snapshot));
  return snapshot;
}
