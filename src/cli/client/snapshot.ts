import type { EngineClient, Query } from "./client.ts";

/**
 * Returns a view of `client` that sends each GET once, and repeats its answer. The readers in `reads`
 * run on it in parallel. One that fails does so again for whoever needs it. Never poll a snapshot.
 */
export async function takeSnapshot(
  client: EngineClient,
  reads: (snapshot: EngineClient) => readonly unknown[],
): Promise<EngineClient> {
  const answers = new Map<string, Promise<unknown>>();
  const get = (path: string, query: Query = {}): Promise<unknown> => {
    const key = JSON.stringify([path, query]);
    const answer = answers.get(key) ?? client.get(path, query);
    answers.set(key, answer);
    return answer;
  };
  const snapshot = new Proxy(client, {
    get(target, key) {
      const value: unknown = key === "get" ? get : Reflect.get(target, key);
      return typeof value === "function" ? (value.bind(target) as unknown) : value;
    },
  });
  await Promise.allSettled(reads(snapshot));
  return snapshot;
}
