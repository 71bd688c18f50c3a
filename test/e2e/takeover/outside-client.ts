import { get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const TIMEOUT_MS = 5000;

export interface Traffic {
  readonly requests: number;
  /** One line for each failed request. */
  readonly failures: readonly string[];
  /** The longest time between two good answers. */
  readonly longestGapMs: number;
}

/** Returns the body of a good answer, on a new connection. */
function fetchText(url: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
    get(url, options, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (part: string) => (text += part));
      response.on("error", reject).on("end", () => {
        if (response.statusCode === 200) resolve(text);
        else reject(new Error(`status ${response.statusCode}`));
      });
    }).on("error", reject);
  });
}

export function answers(url: string): Promise<boolean> {
  return fetchText(url).then(
    () => true,
    () => false,
  );
}

/** Requests `url` from this machine every `everyMs` while `work` runs, without waiting for answers. */
export async function trafficDuring(
  url: string,
  everyMs: number,
  work: () => Promise<unknown>,
): Promise<Traffic> {
  const requests: Promise<unknown>[] = [];
  const failures: string[] = [];
  let [lastGoodMs, longestGapMs] = [performance.now(), 0];
  const endGap = (): void => {
    longestGapMs = Math.max(longestGapMs, performance.now() - lastGoodMs);
    lastGoodMs = performance.now();
  };
  const request = (): void => {
    const time = new Date().toISOString();
    requests.push(
      fetchText(url).then(endGap, (error: unknown) => failures.push(`${time} ${String(error)}`)),
    );
  };
  const timer = setInterval(request, everyMs);
  try {
    await work();
    await sleep(everyMs);
  } finally {
    clearInterval(timer);
  }
  await Promise.all(requests);
  endGap();
  return { requests: requests.length, failures, longestGapMs: Math.round(longestGapMs) };
}
